<configuration>
  <!-- For servers that tests start: the usual log, and every change of a replica's role. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <turboFilter class="io.sandrift.load.fault.LibraryFaults"/>
  <include resource="sandrift-logging-text.xml"/>
  <logger name="io.sandrift" level="INFO"/>
  <logger name="io.sandrift.server.replication" level="DEBUG"/>
  <root level="ERROR">
    <appender-ref ref="console"/>
  </root>
</configuration>
