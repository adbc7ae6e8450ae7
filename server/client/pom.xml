<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>bindery-client</artifactId>
  <name>Bindery client</name>
  <description>A DHCPv6 leasequery requestor as a Java library. Needs only the JDK.</description>
  <properties><fixtures.phase>package</fixtures.phase></properties>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-model</artifactId><type>test-jar</type></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>jdk-only</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>The client library must need only the JDK at run time.</message>
                  <excludes><exclude>*:*:*:*:compile</exclude><exclude>*:*:*:*:runtime</exclude></excludes>
                  <includes><include>bindery:bindery-model</include></includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Fails the build if a program written against the released library would no longer link or compile. -->
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>0.26.1</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>cmp</goal></goals>
            <configuration>
              <oldVersions><configurationFile><path>${project.basedir}/src/baseline/7cb95b32.jar</path></configurationFile></oldVersions>
              <newVersions>
                <configurationFile><path>${project.build.directory}/${project.build.finalName}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../proto/model/target/bindery-model-${project.version}.jar</path></configurationFile>
              </newVersions>
              <parameter>
                <includes><include>bindery.client</include><include>bindery.wire</include><include>bindery.model</include></includes>
                <!-- 2.0.0 removes these deprecated classes. -->
                <excludes><exclude>bindery.model.DaemonThreads</exclude><exclude>bindery.model.DevPorts</exclude><exclude>bindery.model.PortProbe</exclude></excludes>
                <onlyModified>true</onlyModified>
                <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              </parameter>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
