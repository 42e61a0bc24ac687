/** Creates and updates the tables. Each entry takes the database to the next version. Released entries never change. */
export const migrations: readonly string[] = [
  `
  create table cluster (
    id integer primary key,
    name text unique,
    fingerprint text,
    address text
  ) strict;

  create table run (
    id text primary key,
    cluster integer not null references cluster (id) on delete cascade,
    at integer not null,
    profile text not null,
    verdict text not null,
    state text not null,
    findings integer not null,
    numbers text not null,
    report blob
  ) strict;
  create index run_by_time on run (cluster, at);

  create table period (
    cluster integer not null references cluster (id) on delete cascade,
    kind text not null,
    subject text not null,
    value text not null,
    label text not null,
    since integer not null,
    until integer not null,
    ended integer,
    primary key (cluster, kind, subject, since)
  ) strict, without rowid;

  create table latest (
    cluster integer primary key references cluster (id) on delete cascade,
    at integer not null,
    recording blob not null
  ) strict;
  `,
  // The numbers of all runs of an hour together, because expensive ones are read only by some of the runs. Another cluster can have the same
  // name for a while.
  `
  create table hour (
    cluster integer not null references cluster (id) on delete cascade,
    hour integer not null,
    at integer not null,
    numbers text not null,
    fingerprint text,
    primary key (cluster, hour)
  ) strict, without rowid;
  insert into hour select run.cluster, at / 3600000, max(at), numbers, fingerprint
    from run join cluster on cluster.id = run.cluster group by run.cluster, at / 3600000;
  `,
  // Runs that store only what has changed, and the state of `serve`. Existing runs stay whole, because rewriting them could take minutes.
  `
  alter table run add column base text;
  create index base_by_time on run (cluster, at) where base is null and report is not null;

  alter table cluster add column label text;
  alter table cluster add column addresses text not null default '[]';
  update cluster set label = (select label from period
    where period.cluster = cluster.id and kind = 'cluster' and label != '' order by since desc limit 1);
  insert into period select cluster.id, 'fingerprint', '', fingerprint, '', max(at), max(at), null
    from cluster join run on run.cluster = cluster.id where fingerprint is not null group by cluster.id;

  create table watched_run (
    cluster text not null,
    schedule text not null,
    run text not null,
    at integer not null,
    primary key (cluster, schedule)
  ) strict, without rowid;

  create table alert_state (cluster text primary key, state text not null) strict;

  create table alert (
    position integer primary key autoincrement,
    id text not null unique,
    cluster text not null,
    body text not null
  ) strict;
  create index alert_by_cluster on alert (cluster, position);

  create table outbox (
    receiver text not null,
    alert integer not null references alert (position) on delete cascade,
    attempts integer not null default 0,
    error text,
    retry_at integer,
    primary key (receiver, alert)
  ) strict, without rowid;
  `,
  // Clusters can take turns under one name or address, and each keeps its last snapshot. Rows of runs are large, so their index has
  // what long times are selected by.
  `
  create table latest_of_each (
    cluster integer not null references cluster (id) on delete cascade,
    fingerprint text not null,
    at integer not null,
    recording blob not null,
    primary key (cluster, fingerprint)
  ) strict;
  insert into latest_of_each select latest.cluster, coalesce(fingerprint, ''), at, recording
    from latest join cluster on cluster.id = latest.cluster;
  drop table latest;
  alter table latest_of_each rename to latest;

  drop index run_by_time;
  create index run_by_time on run (cluster, at, profile, verdict, findings);
  `,
  // The start and the size of an outage, a table for the serve workers, and the alerts by their incident.
  `
  alter table period add column began integer;
  alter table period add column magnitude integer;
  update period set began = since;
  update period set magnitude = (
    select cast(peak.label as integer) from period as peak
    where peak.cluster = period.cluster and peak.kind = 'peak' and peak.subject = 'outage ' || period.subject and peak.since = period.since
  ) where kind = 'outage';
  delete from period where kind = 'peak';
  update period set value = label, label = '' where kind in ('metadata', 'routine');

  create table fleet (part text primary key, state text not null) strict;
  insert into fleet select substr(cluster, 3), state from alert_state where cluster in ('# workers', '# configurations');
  delete from alert_state where cluster in ('# workers', '# configurations');

  create index alert_by_incident on alert (rtrim(id, '0123456789'), position);
  `,
]
