<configuration>
  <!-- Other modules get this file with the test kit, and Logback would report that it is there twice. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <!-- Tests show warnings of our own only; ZooKeeper says a lot when servers come and go. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n%ex{3}</pattern>
    </encoder>
  </appender>
  <turboFilter class="io.sandrift.load.fault.LibraryFaults"/>
  <logger name="org.apache.zookeeper" level="OFF"/>
  <logger name="org.apache.curator" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
