<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- INFO shows the changes of the leader. DEBUG shows all that etcd logs by default. -->
  <logger name="dev.kvorum" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
