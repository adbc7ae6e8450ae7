<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- RocksDB's classes without its native libraries. They stay in one jar, which is open from startup, so that a
       process without free file descriptors can still load them and report the failure. -->
  <id>rocksdb</id>
  <formats><format>jar</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <dependencySet>
      <outputDirectory>/</outputDirectory>
      <includes><include>org.rocksdb:rocksdbjni</include></includes>
      <unpack>true</unpack>
      <unpackOptions>
        <excludes>
          <exclude>*.so</exclude>
          <exclude>*.jnilib</exclude>
          <exclude>*.dll</exclude>
          <exclude>META-INF/MANIFEST.MF</exclude>
        </excludes>
      </unpackOptions>
      <useProjectArtifact>false</useProjectArtifact>
    </dependencySet>
  </dependencySets>
</assembly>
