<?xml version="1.0" encoding="UTF-8"?>
<!--
  To the console; or, with STAFFETTA_LOG=FILE, to the file STAFFETTA_LOG_FILE, a new one a day or each 50 MB, 14 of them
  kept. STAFFETTA_LOG_LEVEL (default INFO) is the level of Staffetta's own lines.
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <property name="PATTERN" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %-28logger{28} %visible%n%visibleEx{12}"/>

  <!-- What strangers wrote is in the log as text: no line of it ends but where it should, and none steers a terminal. -->
  <conversionRule conversionWord="visible" converterClass="dev.staffetta.node.EscapingMessageConverter"/>
  <conversionRule conversionWord="visibleEx" converterClass="dev.staffetta.node.EscapingThrowableConverter"/>

  <turboFilter class="dev.staffetta.node.MovedEntityLogFilter"/>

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
  <!-- It warns at each try to reach a peer that is down, with stack traces; what an operator needs to know the store says. -->
  <logger name="org.apache.ratis" level="ERROR"/>
  <!-- Warns only when replication to a follower has ended for good. -->
  <logger name="org.apache.ratis.server.leader.LogAppenderDaemon" level="WARN"/>
  <logger name="org.apache.pekko" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <!-- Said when the store's connections end while something is being sent: who sent it hears of that itself. -->
  <logger name="org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultPromise.rejectedExecution" level="OFF"/>
  <!-- A port that cannot be had is told by the listener that wants it, in one line. -->
  <logger name="org.apache.pekko.io.TcpListener" level="OFF"/>

  <!-- A node that is down is told of once, by the cluster's own lines, not at each try to reach it. -->
  <logger name="org.apache.pekko.remote" level="ERROR"/>
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <logger name="org.apache.pekko.cluster" level="ERROR"/>

  <!-- Whoever forges a signature could fill the log with stack traces; the attempt's own line says what is bogus. -->
  <logger name="org.xbill.DNS.dnssec" level="OFF"/>

  <root level="WARN">
    <appender-ref ref="${STAFFETTA_LOG:-CONSOLE}"/>
  </root>
</configuration>
