<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <!-- Many tests cause failures on purpose, so stack traces are omitted. -->
      <pattern>%level %logger{0}: %.-200msg%nopex%n</pattern>
    </encoder>
  </appender>
  <logger name="org.springframework" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
