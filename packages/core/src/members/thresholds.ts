/** When a member of the metadata store counts as weak. */
export const memberThresholds = {
  /** A mean or a median. etcd warns at 500 ms for the slowest 1%, and healthy nodes on a crowded machine took up to 64 ms (Restate 1.8.1). */
  fsyncMs: 200,
  /** One write. etcd logs a warning at this time, and healthy nodes on a crowded machine took up to 230 ms. */
  stallMs: 1_000,
  /** The same, if it is the only recent write. */
  onlyWriteMs: 500,
  /** Quantiles keep a write for up to 60 s, so reads that are further apart than this show different stalls. */
  separateMs: 90_000,
  /** How long a stall counts after the last read that showed it. The disk is quick in between, and not every write is timed. */
  stallCountsMs: { once: 60_000, repeatedly: 5 * 60_000 },
  /** etcd alerts at this time for a request. */
  readMs: 150,
  /** After this many reads without a newer sample, a slow median of requests counts. A run makes no more. */
  patientReads: 5,
  /** How many times as long as its fastest peer a weak member takes. A busy machine slows all of its nodes. */
  peerFactor: 4,
  /** Servers refresh their indexes every 5 s, so a member can seem to stand still for that long. */
  stuckMs: 7_000,
  /** A disk may hang if it ends no fsync while a peer ends this many. Idle nodes sync about once in 10 s. */
  busyFsyncs: 5,
  /** Restate repeats a failed upload of a snapshot within 10 s. Fewer failures since the start of a node can be a hiccup of the object store. */
  failedUploads: 3,
  /** etcd warns at four leader changes in 15 minutes. */
  elections: 4,
  electionsMs: 15 * 60_000,
  /** A restart costs one election, or two after a split vote. */
  electionsPerStart: 2,
} as const
