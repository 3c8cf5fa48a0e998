<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.staffetta</groupId><artifactId>staffetta</artifactId><version>0.4.0</version></parent>
  <artifactId>node</artifactId>
  <dependencies>
    <dependency><groupId>dev.staffetta</groupId><artifactId>mailbox-actors</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_${scala.binary.version}</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.shredzone.acme4j</groupId><artifactId>acme4j-client</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId></dependency>
    <dependency><groupId>io.nayuki</groupId><artifactId>qrcodegen</artifactId></dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId></dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>dompurify</artifactId></dependency>
    <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream-testkit_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.angus</groupId><artifactId>jakarta.mail</artifactId><scope>test</scope></dependency>
    <dependency><groupId>commons-net</groupId><artifactId>commons-net</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.xolstice.maven.plugins</groupId><artifactId>protobuf-maven-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The clients and fixtures that the module 'tools' uses. -->
          <execution><id>tests</id><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <!-- The assembly only adds files, so an updated library would be on the class path twice. -->
          <execution>
            <id>old-libraries</id><phase>prepare-package</phase><goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes><include>staffetta/lib/*</include><include>staffetta/licenses/**</include><include>*/staffetta.cdx.json</include></includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <!-- target/staffetta: what the launcher starts from in a checkout. -->
          <execution>
            <id>directory</id><phase>package</phase><goals><goal>single</goal></goals>
            <configuration>
              <finalName>staffetta</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <descriptors><descriptor>src/assembly/directory.xml</descriptor></descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- So that what is started from there starts quickly. Where it cannot be done, all works without. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>prepare</id><phase>package</phase><goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.build.directory}/staffetta/bin/staffetta</executable>
              <arguments><argument>prepare</argument></arguments>
              <environmentVariables><JAVA_HOME>${java.home}</JAVA_HOME></environmentVariables>
              <successCodes><successCode>0</successCode><successCode>1</successCode></successCodes>
            </configuration>
          </execution>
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
        <dependency><groupId>dev.staffetta</groupId><artifactId>mailbox-actors</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- The slow tests and the packages. -Dmaven.test.skip activates it for the packages alone. -->
      <id>full</id>
      <activation><property><name>maven.test.skip</name></property></activation>
      <!-- LayersTest's graph of the classes takes 700 MB. -->
      <properties><test.heap>2g</test.heap></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration><excludedGroups>cluster,${test.skipped-tag}</excludedGroups><forkCount>3</forkCount></configuration>
              </execution>
              <!-- Clusters of whole nodes, which must not miss their heartbeats: one class at a time. -->
              <execution>
                <id>clusters</id><phase>test</phase><goals><goal>test</goal></goals>
                <configuration><groups>cluster</groups><forkCount>1</forkCount></configuration>
              </execution>
            </executions>
          </plugin>
          <!-- *IT: tests of the packaged product in processes of its own. -->
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution><id>verify</id><goals><goal>verify</goal></goals></execution>
              <execution>
                <id>single-nodes</id><goals><goal>integration-test</goal></goals>
                <configuration><excludedGroups>cluster,${test.skipped-tag}</excludedGroups><forkCount>${test.forks}</forkCount></configuration>
              </execution>
              <execution>
                <id>clusters</id><goals><goal>integration-test</goal></goals>
                <configuration><groups>cluster</groups></configuration>
              </execution>
            </executions>
          </plugin>
          <!-- target/staffetta-VERSION.tar.gz: what is given to others. -->
          <plugin>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>distribution</id><phase>package</phase><goals><goal>single</goal></goals>
                <configuration>
                  <finalName>staffetta-${project.version}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>false</attach>
                  <tarLongFileMode>posix</tarLongFileMode>
                  <descriptors><descriptor>src/assembly/distribution.xml</descriptor></descriptors>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- target/sbom/staffetta.cdx.json: the bill of materials, for all packages. -->
          <plugin>
            <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>bill-of-materials</id><phase>prepare-package</phase><goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputDirectory>${project.build.directory}/sbom</outputDirectory>
                  <outputName>staffetta.cdx</outputName>
                  <outputFormat>json</outputFormat>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- target/staffetta_VERSION_all.deb: the same for Debian. Its policy wants these compressed. -->
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>compressed-pages</id><phase>package</phase><goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <copy todir="${project.build.directory}/deb">
                      <fileset dir="src/deb/files" includes="staffetta.8,changelog"/>
                    </copy>
                    <exec executable="gzip" dir="${project.build.directory}/deb" failonerror="true">
                      <arg line="-9nf staffetta.8 changelog"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>bundled-components</id><phase>prepare-package</phase><goals><goal>run</goal></goals>
                <configuration>
                  <!-- The CycloneDX plugin writes nothing offline. -->
                  <skip>${settings.offline}</skip>
                  <target>
                    <java sourcefile="src/sbom/BundledComponents.java" classpathref="maven.runtime.classpath" fork="true" failonerror="true">
                      <arg value="${project.build.directory}/sbom/staffetta.cdx.json"/>
                      <arg pathref="maven.runtime.classpath"/>
                    </java>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId><artifactId>jdeb</artifactId>
            <executions>
              <execution>
                <id>deb</id><phase>package</phase><goals><goal>jdeb</goal></goals>
                <configuration>
                  <name>staffetta</name>
                  <deb>${project.build.directory}/staffetta_${project.version}_all.deb</deb>
                  <controlDir>${project.basedir}/src/deb/control</controlDir>
                  <attach>false</attach>
                  <dataSet>
                    <data>
                      <type>directory</type><src>${project.build.directory}/staffetta</src>
                      <includes>lib/**,conf/**,staffetta.cdx.json</includes>
                      <mapper><type>perm</type><prefix>/usr/share/staffetta</prefix><filemode>644</filemode></mapper>
                    </data>
                    <data>
                      <type>file</type><src>${project.basedir}/bin/staffetta</src><dst>/usr/share/staffetta/bin/staffetta</dst>
                      <mapper><type>perm</type><filemode>755</filemode></mapper>
                    </data>
                    <data>
                      <type>file</type><src>${project.basedir}/src/deb/files/staffetta</src><dst>/usr/bin/staffetta</dst>
                      <mapper><type>perm</type><filemode>755</filemode></mapper>
                    </data>
                    <data>
                      <type>file</type><src>${project.basedir}/src/deb/files/staffetta.service</src><dst>/lib/systemd/system/staffetta.service</dst>
                    </data>
                    <data>
                      <type>file</type><src>${project.basedir}/src/deb/files/staffetta.conf</src><dst>/etc/staffetta/staffetta.conf</dst>
                    </data>
                    <data>
                      <type>directory</type><src>${project.build.directory}/staffetta</src>
                      <includes>README.md,CHANGELOG.md,CONTRIBUTING.md,SECURITY.md,LICENSE,THIRD-PARTY-NOTICES.md,licenses/**,docs/**/*.md,docs/images/*</includes>
                      <mapper><type>perm</type><prefix>/usr/share/doc/staffetta</prefix><filemode>644</filemode></mapper>
                    </data>
                    <data>
                      <type>file</type><src>${project.basedir}/src/deb/files/staffetta.bash-completion</src>
                      <dst>/usr/share/bash-completion/completions/staffetta</dst>
                    </data>
                    <data><type>file</type><src>${project.basedir}/src/deb/files/copyright</src><dst>/usr/share/doc/staffetta/copyright</dst></data>
                    <data>
                      <type>file</type><src>${project.build.directory}/deb/changelog.gz</src>
                      <dst>/usr/share/doc/staffetta/changelog.gz</dst>
                    </data>
                    <data>
                      <type>file</type><src>${project.build.directory}/deb/staffetta.8.gz</src>
                      <dst>/usr/share/man/man8/staffetta.8.gz</dst>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- target/staffetta-VERSION-image.tar: the same for containers, on the image that -Dimage.base names. -->
      <id>image</id>
      <activation><property><name>image.base</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <dependencies>
              <dependency><groupId>com.google.cloud.tools</groupId><artifactId>jib-core</artifactId><version>${jib.version}</version></dependency>
            </dependencies>
            <executions>
              <execution>
                <id>image</id><phase>package</phase><goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <java sourcefile="src/container/Image.java" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
                      <arg value="${image.base}"/>
                      <arg value="${project.build.directory}/staffetta"/>
                      <arg value="${project.basedir}/src/container"/>
                      <arg value="${project.version}"/>
                      <arg value="${project.build.outputTimestamp}"/>
                      <arg value="${project.build.directory}/staffetta-${project.version}-image.tar"/>
                    </java>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
