/**
 * Creates and updates the tables in our schema. Each entry takes the database to the next version. Released entries never change. Text that is
 * sorted has the collation of SQLite.
 */
export const migrations: readonly string[] = [
  `
  create table history_version (version integer not null);
  insert into history_version values (0);

  create table cluster (
    id integer generated always as identity primary key,
    name text unique,
    fingerprint text,
    address text,
    label text,
    addresses text not null default '[]'
  );
  create index cluster_by_fingerprint on cluster (fingerprint);
  create index cluster_by_address on cluster (address);

  create table run (
    id text collate "C" primary key,
    cluster integer not null references cluster on delete cascade,
    at bigint not null,
    profile text not null,
    verdict text not null,
    state text not null,
    findings integer not null,
    base text collate "C",
    numbers text not null,
    report bytea
  );
  create index run_by_time on run (cluster, at);
  create index base_by_time on run (cluster, at) where base is null and report is not null;

  create table period (
    cluster integer not null references cluster on delete cascade,
    kind text collate "C" not null,
    subject text collate "C" not null,
    value text not null,
    label text not null,
    since bigint not null,
    until bigint not null,
    ended bigint,
    primary key (cluster, kind, subject, since)
  );

  create table latest (
    cluster integer primary key references cluster on delete cascade,
    at bigint not null,
    recording bytea not null
  );

  create table hour (
    cluster integer not null references cluster on delete cascade,
    hour integer not null,
    at bigint not null,
    numbers text not null,
    fingerprint text,
    primary key (cluster, hour)
  );

  create table watched_run (
    cluster text not null,
    schedule text not null,
    run text not null,
    at bigint not null,
    primary key (cluster, schedule)
  );

  create table alert_state (cluster text primary key, state text not null);

  create table alert (
    position bigint generated always as identity primary key,
    id text not null unique,
    cluster text not null,
    body text not null
  );
  create index alert_by_cluster on alert (cluster, position);

  create table outbox (
    receiver text not null,
    alert bigint not null references alert on delete cascade,
    attempts integer not null default 0,
    error text,
    retry_at bigint,
    primary key (receiver, alert)
  );
  `,
  // Clusters can take turns under one name or address, and each keeps its last snapshot.
  `
  alter table latest add column fingerprint text not null default '';
  update latest set fingerprint = coalesce(cluster.fingerprint, '') from cluster where cluster.id = latest.cluster;
  alter table latest drop constraint latest_pkey, add primary key (cluster, fingerprint);
  `,
  // The start and the size of an outage, a table for the serve workers, and the alerts by their incident.
  `
  alter table period add column began bigint;
  alter table period add column magnitude integer;
  update period set began = since;
  update period set magnitude = (
    select cast(peak.label as integer) from period as peak
    where peak.cluster = period.cluster and peak.kind = 'peak' and peak.subject = 'outage ' || period.subject and peak.since = period.since
  ) where kind = 'outage';
  delete from period where kind = 'peak';
  update period set value = label, label = '' where kind in ('metadata', 'routine');

  create table fleet (part text primary key, state text not null);
  insert into fleet select substr(cluster, 3), state from alert_state where cluster in ('# workers', '# configurations');
  delete from alert_state where cluster in ('# workers', '# configurations');

  create index alert_by_incident on alert (rtrim(id, '0123456789'), position);
  `,
]
