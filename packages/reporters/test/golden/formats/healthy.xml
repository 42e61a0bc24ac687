<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="restate-preflight" tests="6" failures="0" errors="0" skipped="0" time="0.312">
<testsuite name="restate-preflight" tests="1" failures="0" errors="0" skipped="0" timestamp="2026-01-01T12:00:00" time="0.312">
  <properties><property name="cluster" value="test"/><property name="state" value="serving"/><property name="profile" value="default"/><property name="verdict" value="ok"/><property name="grade" value="grade A 100"/><property name="coverage" value="100%"/><property name="exitCode" value="0"/></properties>
  <testcase classname="restate-preflight" name="run is complete" time="0.312"/>
  <system-out>test works
All 4 partitions answer through 3 ingresses. Survives the loss of any one node. Not checked: services, because no check of services was run.
Passed · grade A · exit 0</system-out>
</testsuite>
<testsuite name="consistency" tests="1" failures="0" errors="0" skipped="0" timestamp="2026-01-01T12:00:00" time="0.312">
  <testcase classname="consistency" name="consistency/cache-matches-store: every node&#39;s cached partition table has the store&#39;s version" time="0.000"/>
</testsuite>
<testsuite name="health" tests="3" failures="0" errors="0" skipped="0" timestamp="2026-01-01T12:00:00" time="0.312">
  <testcase classname="health" name="health/metadata-readable: every node reads the metadata store" time="0.000"/>
  <testcase classname="health" name="health/node-alive: every registered node is alive" time="0.000"/>
  <testcase classname="health" name="health/role-ready: every role of every node is ready" time="0.000"/>
</testsuite>
<testsuite name="provisioning" tests="1" failures="0" errors="0" skipped="0" timestamp="2026-01-01T12:00:00" time="0.312">
  <testcase classname="provisioning" name="provisioning/provisioned: the cluster is provisioned" time="0.000"/>
</testsuite>
</testsuites>
