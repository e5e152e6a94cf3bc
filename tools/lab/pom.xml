<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.millrace</groupId>
    <artifactId>millrace-parent</artifactId>
    <version>3.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>millrace-lab</artifactId>
  <name>Millrace lab</name>
  <description>Real servers for tests, the demo and the benchmarks: finds, starts and stops them; workload; comparison.</description>

  <properties>
    <!-- The default factory is in the tests of base, which depend on this module. -->
    <test.temp.dirs>org.junit.jupiter.api.io.TempDirFactory$Standard</test.temp.dirs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.mongodb</groupId>
      <artifactId>mongodb-driver-sync</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
    </dependency>
    <!-- The client signs NKey logins with it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
    </dependency>
    <!-- For OtherConnector alone, whose users bring it. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-api</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Tests that are run by name fetch only what they use. -->
    <profile>
      <id>prepare-machine</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <!-- It runs in every tier, and its failure always stops the build. -->
              <execution>
                <id>prepare-machine</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <test>PrepareMachine</test>
                  <skip>${maven.test.skip}</skip>
                  <groups>none()</groups>
                  <excludedGroups combine.self="override"/>
                  <forkCount>1</forkCount>
                  <redirectTestOutputToFile>false</redirectTestOutputToFile>
                  <testFailureIgnore>false</testFailureIgnore>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
