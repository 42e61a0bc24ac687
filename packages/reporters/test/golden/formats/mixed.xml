<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="restate-preflight" tests="6" failures="1" errors="2" skipped="1" time="0.312">
<testsuite name="restate-preflight" tests="1" failures="0" errors="0" skipped="0" timestamp="2026-01-01T12:00:00" time="0.312">
  <properties><property name="cluster" value="test"/><property name="state" value="degraded"/><property name="profile" value="default"/><property name="verdict" value="failing"/><property name="grade" value="grade D 48"/><property name="coverage" value="80%"/><property name="exitCode" value="1"/></properties>
  <testcase classname="restate-preflight" name="run is complete" time="0.312"/>
  <system-out>test: 1 of 4 partitions is stalled because n2 (N2) is unreachable
Calls to their keys wait.
Failed: 1 high finding · grade D · exit 1</system-out>
  <system-err>RP2101 connection refused</system-err>
</testsuite>
<testsuite name="consistency" tests="1" failures="0" errors="0" skipped="1" timestamp="2026-01-01T12:00:00" time="0.312">
  <testcase classname="consistency" name="consistency/cache-matches-store: every node&#39;s cached partition table has the store&#39;s version" time="0.000"><skipped message="waived until 2026-03-01 00:00 UTC by w-1: the disk is being replaced (storage, OPS-7)"/><system-out>medium: The partition table in the cache of n3 (N3) is older than the one in the store.
standing: waived until 2026-03-01 00:00 UTC by w-1: the disk is being replaced (storage, OPS-7)
details: Version 4.
impact: The node routes invocations by an old table.
fix: Look for errors of metadata synchronisation in the log of n3 (N3).
targets: node n3 (N3)
more: `restate-preflight explain consistency/cache-matches-store`</system-out></testcase>
</testsuite>
<testsuite name="health" tests="3" failures="1" errors="2" skipped="0" timestamp="2026-01-01T12:00:00" time="0.312">
  <testcase classname="health" name="health/metadata-readable: every node reads the metadata store" time="0.000"><error type="RP2101" message="could not run: RP2101 connection refused">low: Reading metadata through n1 (N1) took 2400 ms.
standing: caused by health/node-alive
details: 2400 ms.
impact: Leaders change slowly.
fix: Look at disk and load of the metadata servers.
targets: node n1 (N1)
more: `restate-preflight explain health/metadata-readable`

unknown: RP2101 connection refused</error></testcase>
  <testcase classname="health" name="health/node-alive: every registered node is alive" time="0.000"><failure type="high" message="n2 (N2) gave no answer.">high: n2 (N2) gave no answer.
details: 2 of 3 nodes answer.
impact: Partitions and logs on n2 (N2) have one copy fewer; one more node down may stop writes.
fix: Start n2 (N2) or restore its network connection, then run `restate-preflight status` to follow it.
targets: node n2 (N2)
more: `restate-preflight explain health/node-alive`</failure></testcase>
  <testcase classname="health" name="health/role-ready: every role of every node is ready" time="0.000"><error type="RP2101" message="could not run: RP2101 connection refused">medium: The admin role of n3 (N3) is starting-up.
standing: gone on the re-check
details: admin: starting-up.
impact: The node serves no queries and takes no part in leader placement.
fix: Look into the log of n3 (N3).
targets: node n3 (N3)
more: `restate-preflight explain health/role-ready`

unknown: RP2101 connection refused</error></testcase>
</testsuite>
<testsuite name="provisioning" tests="1" failures="0" errors="0" skipped="0" timestamp="2026-01-01T12:00:00" time="0.312">
  <testcase classname="provisioning" name="provisioning/provisioned: the cluster is provisioned" time="0.000"/>
</testsuite>
</testsuites>
