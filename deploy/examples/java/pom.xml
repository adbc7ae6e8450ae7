<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>link-leases</artifactId>
  <version>1.0</version>
  <description>Prints the leases of one link with the Bindery client library.</description>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <exec.mainClass>LinkLeases</exec.mainClass>
    <exec.classpathScope>compile</exec.classpathScope>
    <bindery.version>@project.version@</bindery.version>
    <!-- The package's jars. If you move this project, set the directory with -Dbindery.lib. -->
    <bindery.lib>${basedir}/../../lib</bindery.lib>
  </properties>
  <dependencies>
    <dependency>
      <groupId>bindery</groupId>
      <artifactId>bindery-client</artifactId>
      <version>${bindery.version}</version>
      <scope>system</scope>
      <systemPath>${bindery.lib}/bindery-client-${bindery.version}.jar</systemPath>
    </dependency>
    <dependency>
      <groupId>bindery</groupId>
      <artifactId>bindery-model</artifactId>
      <version>${bindery.version}</version>
      <scope>system</scope>
      <systemPath>${bindery.lib}/bindery-model-${bindery.version}.jar</systemPath>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.14.1</version></plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.5.0</version></plugin>
    </plugins>
  </build>
</project>
