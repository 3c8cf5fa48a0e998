<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.staffetta</groupId><artifactId>staffetta</artifactId><version>0.4.0</version></parent>
  <artifactId>mailbox-actors</artifactId>
  <dependencies>
    <dependency><groupId>dev.staffetta</groupId><artifactId>protocol-streams</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster-sharding-typed_${scala.binary.version}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_${scala.binary.version}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream-typed_${scala.binary.version}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-serialization-jackson_${scala.binary.version}</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
    <dependency><groupId>org.fusesource.leveldbjni</groupId><artifactId>leveldbjni</artifactId></dependency>
    <dependency><groupId>org.fusesource.leveldbjni</groupId><artifactId>leveldbjni-linux64</artifactId></dependency>
    <dependency><groupId>org.fusesource.leveldbjni</groupId><artifactId>leveldbjni-osx</artifactId></dependency>
    <dependency><groupId>org.iq80.leveldb</groupId><artifactId>leveldb-api</artifactId></dependency>
    <dependency><groupId>org.iq80.leveldb</groupId><artifactId>leveldb</artifactId></dependency>
    <dependency><groupId>com.github.jnr</groupId><artifactId>jnr-ffi</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <!-- What the Java port reads and writes compressed blocks with. -->
    <dependency><groupId>org.iq80.snappy</groupId><artifactId>snappy</artifactId></dependency>
    <!-- Policies that are fetched over HTTPS (MTA-STS). -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_${scala.binary.version}</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></dependency>
    <!-- Blocked files in archives. -->
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId></dependency>
    <dependency><groupId>com.webauthn4j</groupId><artifactId>webauthn4j-core</artifactId></dependency>
    <!-- The text of attachments. Only the extractor's child process loads them. -->
    <dependency><groupId>org.apache.pdfbox</groupId><artifactId>pdfbox</artifactId></dependency>
    <dependency><groupId>org.apache.poi</groupId><artifactId>poi-scratchpad</artifactId></dependency>
    <!-- Passwords of people whose accounts are elsewhere. -->
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <dependency><groupId>com.unboundid</groupId><artifactId>unboundid-ldapsdk</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <!-- Its lists of common passwords and words. -->
    <dependency><groupId>com.nulab-inc</groupId><artifactId>zxcvbn</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-testkit_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream-testkit_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.xolstice.maven.plugins</groupId><artifactId>protobuf-maven-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- Fakes and dialogue scripts that the modules above test with. -->
          <execution><id>tests</id><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Without tests (the launcher's build) there are no jars of tests to depend on. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>dev.staffetta</groupId><artifactId>protocol-streams</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- This module's slow tests mostly wait for elections. The longest are in the packages store and system, so those go first. -->
      <id>full</id>
      <properties>
        <test.forks>4</test.forks>
        <surefire.runOrder>reversealphabetical</surefire.runOrder>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <!-- Once more with mailboxes that behave like large ones. -->
                <id>tiny-segments</id>
                <goals><goal>test</goal></goals>
                <configuration>
                  <test>LargeMailboxModelTest#theMailbox*</test>
                  <excludedGroups>nothing</excludedGroups>
                  <reportNameSuffix>tiny-segments</reportNameSuffix>
                  <argLine>${test.jvm.arguments} -Ddev.staffetta.segment-capacity=8 -Ddev.staffetta.segment-cache-bytes=0</argLine>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
