<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.millrace</groupId>
    <artifactId>millrace-parent</artifactId>
    <version>0.2.0-SNAPSHOT</version>
  </parent>
  <artifactId>millrace-core</artifactId>
  <name>Millrace core</name>
  <description>Model, seams, MongoDB reading, engine, BSON to JSON.</description>

  <properties>
    <!-- All modules wait for these tests. First those of the engine, which wait themselves, while others run. -->
    <test.order>alphabetical</test.order>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.mongodb</groupId>
      <artifactId>mongodb-driver-sync</artifactId>
    </dependency>
    <!-- For `compressors=zstd,snappy` in a MongoDB URI. -->
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.millrace</groupId>
      <artifactId>millrace-lab</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Other programs use core: public classes and methods of the released version stay. src/api has these, without
           code: `java core/src/api/Shrink.java millrace-core.jar core/src/api/millrace-core-53cccbb.jar` made it. -->
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>0.27.0</version>
        <executions>
          <execution>
            <id>callers</id>
            <phase>verify</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
          </execution>
          <!-- These are implemented by others too, so a new method needs a default. -->
          <execution>
            <id>implementers</id>
            <phase>verify</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <parameter>
                <includes>
                  <include>dev.millrace.checkpoint.CheckpointStore</include>
                  <include>dev.millrace.ha.Leadership</include>
                  <include>dev.millrace.ha.RosterStore</include>
                  <include>dev.millrace.model.Batch</include>
                  <include>dev.millrace.sink.Delivery</include>
                  <include>dev.millrace.sink.Parcel</include>
                  <include>dev.millrace.sink.Sink</include>
                  <include>dev.millrace.source.CopySource</include>
                  <include>dev.millrace.source.Source</include>
                  <include>dev.millrace.source.SourceOpener</include>
                  <include>dev.millrace.source.Tables</include>
                </includes>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              </parameter>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <oldVersion>
            <file>
              <path>${project.basedir}/src/api/millrace-core-53cccbb.jar</path>
            </file>
          </oldVersion>
          <newVersion>
            <file>
              <path>${project.build.directory}/${project.build.finalName}.jar</path>
            </file>
          </newVersion>
          <parameter>
            <onlyModified>true</onlyModified>
            <!-- Private methods of released types name classes that are no API and may have another name. -->
            <ignoreMissingClasses>true</ignoreMissingClasses>
            <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            <skipHtmlReport>true</skipHtmlReport>
            <skipMarkdownReport>true</skipMarkdownReport>
            <skipXmlReport>true</skipXmlReport>
          </parameter>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
