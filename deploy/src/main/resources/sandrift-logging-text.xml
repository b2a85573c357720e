<included>
  <conversionRule conversionWord="visible" class="io.sandrift.deploy.logging.VisibleMessage"/>
  <conversionRule conversionWord="indented" class="io.sandrift.deploy.logging.IndentedException"/>
  <!-- Standard error, one short line each: standard output belongs to the commands' results. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0}: %visible %kvp{NONE}%n%indented{short}</pattern>
    </encoder>
  </appender>
</included>
