<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.regent</groupId>
    <artifactId>regent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>it-tests</artifactId>
  <name>Regent :: it-tests</name>
  <description>Tests of whole processes, Apache Kafka's and its clients' among them</description>

  <dependencies>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>lab</artifactId>
    </dependency>
    <!-- One test unpacks the package. -->
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>dist</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kerby</groupId>
      <artifactId>kerb-simplekdc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <regent.home>${project.basedir}/..</regent.home>
            <regent.peers>${project.basedir}/peers</regent.peers>
            <regent.test.archive>${test.archive}</regent.test.archive>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- This module is built last, so every run of "verify" ends with these lists. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>summary</id>
            <phase>post-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipITs}</skip>
              <target>
                <concat>
                  <header filtering="false">The ten test classes with the most processor time:${line.separator}</header>
                  <fileset file="${test.times}" erroronmissingdir="false"/>
                  <filterchain>
                    <sortfilter reverse="true"/>
                    <headfilter lines="10"/>
                  </filterchain>
                </concat>
                <concat>
                  <header filtering="false">These checks were skipped:${line.separator}</header>
                  <fileset file="${test.skipped}" erroronmissingdir="false"/>
                </concat>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Tests with the tag "alone" measure a speed or need all cores, so they run one at a time, after the other long tests. -->
    <profile>
      <id>long</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>default</id>
                <configuration>
                  <excludedGroups>alone</excludedGroups>
                </configuration>
              </execution>
              <execution>
                <id>alone</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <groups>alone</groups>
                  <forkCount>1</forkCount>
                  <reportNameSuffix>alone</reportNameSuffix>
                  <summaryFile>${project.build.directory}/failsafe-reports/failsafe-summary-alone.xml</summaryFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
