<?xml version="1.0" encoding="UTF-8"?>
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0">
  <fileSets>
    <fileSet>
      <!-- What else is there needs a checkout. -->
      <directory>bin</directory><outputDirectory>bin</outputDirectory>
      <includes><include>staffetta</include></includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>src/helm</directory><outputDirectory>helm</outputDirectory>
      <excludes><exclude>rolling-update</exclude></excludes>
    </fileSet>
    <fileSet>
      <directory>src/helm</directory><outputDirectory>helm</outputDirectory>
      <includes><include>rolling-update</include></includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <!-- Only the profile 'full' writes it. -->
      <directory>target/sbom</directory><outputDirectory>.</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>src/conf</directory><outputDirectory>conf</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>../cluster-config/src/main/resources</directory><outputDirectory>conf</outputDirectory>
      <includes><include>reference.conf</include></includes>
    </fileSet>
    <fileSet>
      <directory>..</directory><outputDirectory>.</outputDirectory>
      <includes><include>README.md</include><include>CONTRIBUTING.md</include><include>SECURITY.md</include>
        <include>LICENSE</include><include>THIRD-PARTY-NOTICES.md</include><include>docs/**</include></includes>
    </fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>true</useProjectArtifact>
      <scope>runtime</scope>
    </dependencySet>
  </dependencySets>
</component>
