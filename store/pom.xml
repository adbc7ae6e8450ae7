<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>bindery</groupId>
    <artifactId>parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>store</artifactId>
  <name>Bindery store</name>
  <description>Depends on the modules below store and proto. Has no classes of its own.</description>
  <dependencies>
    <dependency><groupId>bindery</groupId><artifactId>proto</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-rocksdb</artifactId></dependency>
    <dependency><groupId>bindery</groupId><artifactId>bindery-raft</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The manifest names the jars that hold the classes, so a class path that lists only this jar works. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifest><addClasspath>true</addClasspath></manifest></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
