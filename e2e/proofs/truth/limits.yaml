# Nothing tells the first calls of a handler that polls from calls that fail.
outages:
  Machine/provision: { duration: 5m }
