<?xml version="1.0" encoding="UTF-8"?>
<!--
  Logs to the console or, with STAFFETTA_LOG=FILE, to the file STAFFETTA_LOG_FILE, rotated daily and at 50 MB and kept for
  14 days. STAFFETTA_LOG_LEVEL (default INFO) sets the level of Staffetta's own loggers.
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <property name="PATTERN" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %-28logger{28} %visible%n%visibleEx{12}"/>

  <!-- Escape untrusted text, so that it cannot inject log lines or terminal control sequences. -->
  <conversionRule conversionWord="visible" converterClass="dev.staffetta.node.EscapingMessageConverter"/>
  <conversionRule conversionWord="visibleEx" converterClass="dev.staffetta.node.EscapingThrowableConverter"/>

  <turboFilter class="dev.staffetta.node.MovedEntityLogFilter"/>
  <turboFilter class="dev.staffetta.node.RevokedDownloadLogFilter"/>

  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>${PATTERN}</pattern></encoder>
  </appender>

  <appender name="FILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${STAFFETTA_LOG_FILE:-node.log}</file>
    <encoder><pattern>${PATTERN}</pattern></encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${STAFFETTA_LOG_FILE:-node.log}.%d{yyyy-MM-dd}.%i.gz</fileNamePattern>
      <maxFileSize>50MB</maxFileSize>
      <maxHistory>14</maxHistory>
      <totalSizeCap>700MB</totalSizeCap>
    </rollingPolicy>
  </appender>

  <logger name="dev.staffetta" level="${STAFFETTA_LOG_LEVEL:-INFO}"/>
  <!-- Ratis logs a stack trace for every attempt to reach a peer that is down; the store logs what operators need. -->
  <logger name="org.apache.ratis" level="ERROR"/>
  <!-- Warns only when replication to a follower has stopped permanently. -->
  <logger name="org.apache.ratis.server.leader.LogAppenderDaemon" level="WARN"/>
  <logger name="org.apache.pekko" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <!-- Logs when a store connection closes during a send; the sender gets that error anyway. -->
  <logger name="org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultPromise.rejectedExecution" level="OFF"/>
  <!-- The listener itself reports a failed bind, in one line. -->
  <logger name="org.apache.pekko.io.TcpListener" level="OFF"/>

  <!-- Staffetta logs an unreachable node once, not on every connection attempt. -->
  <logger name="org.apache.pekko.remote" level="ERROR"/>
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <logger name="org.apache.pekko.cluster" level="ERROR"/>

  <!-- Forged signatures could flood the log with stack traces; the delivery attempt's log line names the failure. -->
  <logger name="org.xbill.DNS.dnssec" level="OFF"/>

  <root level="WARN">
    <appender-ref ref="${STAFFETTA_LOG:-CONSOLE}"/>
  </root>
</configuration>
