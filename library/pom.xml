<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.millrace</groupId>
    <artifactId>millrace-parent</artifactId>
    <version>3.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>millrace-core</artifactId>
  <name>Millrace library</name>
  <description>Replication: delivers the documents and changes of MongoDB to a program.</description>

  <properties>
    <other.mongodbs.skip>false</other.mongodbs.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.millrace</groupId>
      <artifactId>millrace-engine</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.millrace</groupId>
      <artifactId>millrace-source</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.millrace</groupId>
      <artifactId>millrace-lab</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- Targets and plugins depend on this one test jar, and Maven does not pass on what a test jar needs.
         So it includes the fixtures of the lower modules. -->
    <testResources>
      <testResource>
        <directory>../base/target/test-classes</directory>
        <includes>
          <include>dev/millrace/testing/**</include>
          <include>META-INF/services/*</include>
          <include>logback-test.xml</include>
        </includes>
      </testResource>
      <testResource>
        <directory>../contracts/target/test-classes</directory>
        <includes>
          <include>dev/millrace/testing/**</include>
        </includes>
      </testResource>
      <testResource>
        <directory>../engine/target/test-classes</directory>
        <includes>
          <include>dev/millrace/testing/**</include>
          <include>**/Supervisors.class</include>
        </includes>
      </testResource>
    </testResources>
  </build>

  <profiles>
    <!-- This module's code depends on the version. The quick tests download only the default one. -->
    <profile>
      <id>guards</id>
      <properties>
        <mongod.preferred>8.0</mongod.preferred>
      </properties>
    </profile>
    <profile>
      <id>checks</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <configuration>
              <!-- The baseline also has the listed types of the modules that this one brings. -->
              <newVersions>
                <configurationFile>
                  <path>${project.basedir}/../base/target/millrace-base-${project.version}.jar</path>
                </configurationFile>
                <configurationFile>
                  <path>${project.basedir}/../contracts/target/millrace-contracts-${project.version}.jar</path>
                </configurationFile>
                <configurationFile>
                  <path>${project.basedir}/../engine/target/millrace-engine-${project.version}.jar</path>
                </configurationFile>
              </newVersions>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The Javadoc and source jars. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
