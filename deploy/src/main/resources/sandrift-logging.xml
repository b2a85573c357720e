<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <!-- Defines the appender "console"; the setting log.format chooses which. -->
  <include resource="sandrift-logging-${sandrift.log.format:-text}.xml"/>
  <turboFilter class="io.sandrift.load.fault.LibraryFaults"/>
  <appender name="recent" class="io.sandrift.deploy.logging.RecentLines"/>
  <logger name="org.apache.zookeeper" level="ERROR"/>
  <!-- It logs a stack trace for each connection that fails. Commands say themselves when none succeeds. -->
  <logger name="org.apache.zookeeper.ClientCnxnSocketNetty" level="${sandrift.log.connections:-ERROR}"/>
  <logger name="org.apache.curator" level="ERROR"/>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <logger name="io.javalin" level="OFF"/>
  <logger name="io.netty" level="WARN"/>
  <!-- It warns of every key that it negotiates. -->
  <logger name="org.jscsi" level="ERROR"/>

  <root level="${sandrift.log:-INFO}">
    <appender-ref ref="console"/>
    <appender-ref ref="recent"/>
  </root>
</configuration>
