import { preflight } from '../steps/command.ts'
import type { ErrorDefinition } from './error-definition.ts'

/** Errors about files: snapshots, captures, reports, signatures and keys. */
export const fileErrors = {
  RP1020: {
    name: 'invalidRedactionKey',
    title: 'invalid redaction key',
    meaning: 'The key file for --redact-key does not exist, cannot be read, or is too short.',
    fix: ['Pass a readable file of at least 16 bytes.'],
  },
  RP1201: {
    name: 'unreadableFile',
    title: 'unreadable file',
    meaning: 'The snapshot or report file does not exist or cannot be read.',
    fix: ['Check the path and its permissions.'],
  },
  RP1202: {
    name: 'damagedSnapshotFile',
    title: 'damaged snapshot file',
    meaning: 'The file is not valid JSON. It was truncated or edited.',
    fix: ['Copy the whole file again, or create a new snapshot.'],
  },
  RP1203: {
    name: 'snapshotTooNew',
    title: 'snapshot has a newer schema',
    meaning: 'The file was created by a newer version of restate-preflight.',
    fix: ['Use that version or a newer one.'],
  },
  RP1204: {
    name: 'notASnapshot',
    title: 'not a snapshot',
    meaning: 'The file is JSON, but not a snapshot of restate-preflight.',
    fix: [
      { text: 'Use a file that was created with', command: preflight('check', '--save-snapshot', 'FILE') },
    ],
  },
  RP1205: {
    name: 'outputNotWritten',
    title: 'output not written',
    meaning: 'A report, snapshot or other output could not be written to its file, stdout or stderr.',
    fix: ['Check that the folder is writable and that the disk is not full.'],
  },
  RP1210: {
    name: 'notCaptured',
    title: 'not captured',
    meaning:
      'The capture does not contain this fact. It was created by another version or with selected checks only.',
    fix: ['Create a new capture with this version and without --select.'],
  },
  RP1211: {
    name: 'leftOutOfCapture',
    title: 'left out of the capture',
    meaning: 'The fact was left out to keep the capture within --max-bytes.',
    fix: ['Create a new capture with a larger --max-bytes.'],
  },
  RP1212: {
    name: 'captureTooLarge',
    title: 'capture too large',
    meaning: 'The essential data of the capture exceeds --max-bytes.',
    fix: ['Increase --max-bytes.'],
  },
  RP1213: {
    name: 'fileChanged',
    title: 'file was changed',
    meaning: 'The content of the file does not match its checksum.',
    fix: ['Copy the original file again in binary mode. Do not use this one.'],
  },
  RP1214: {
    name: 'notAReport',
    title: 'not a report',
    meaning: 'The file is not a JSON report of restate-preflight.',
    fix: [{ text: 'Use a file that was created with', command: preflight('check', '-o', 'json=FILE') }],
  },
  RP1220: {
    name: 'redactedFromCapture',
    title: 'redacted from the capture',
    meaning:
      'The fact belongs to a plugin and contains text that may include names. Redacted text cannot be checked, so the value was left out.',
    fix: [
      'If names may be shared, create the capture with `--redact off`. Plugin authors can list text fields without names in `plain` of the fact.',
    ],
  },
  RP1221: {
    name: 'historyNotAccessible',
    title: 'history not accessible',
    meaning:
      'The database of recorded runs could not be opened or written to. The result of the run is not affected.',
    fix: [
      'Check that the file and its folder are writable, and that the disk is not full.',
      'Set `history.file` in the configuration to use another file.',
    ],
  },
  RP1222: {
    name: 'damagedHistory',
    title: 'damaged history',
    meaning: 'The database of recorded runs is damaged, or the file is not a database.',
    fix: [
      'Move the file away. The next run creates a new one. `sqlite3 FILE .recover` can restore its data.',
    ],
  },
  RP1223: {
    name: 'historyTooNew',
    title: 'history has a newer schema',
    meaning: 'A newer version of restate-preflight has written to the database of recorded runs.',
    fix: ['Use that version or a newer one, or another file.'],
  },
  RP1224: {
    name: 'notInHistory',
    title: 'not in the history',
    meaning: 'No recorded run matches the request.',
    fix: [{ text: 'To record a run, run', command: preflight('check', '--record') }],
  },
  RP1225: {
    name: 'unknownFormatVersion',
    title: 'file has an unknown format version',
    meaning: 'The file has a version of its format that this version of restate-preflight cannot read.',
    fix: ['Use the version of restate-preflight that wrote the file, or a newer one.'],
  },
  RP1226: {
    name: 'invalidBaseline',
    title: 'invalid baseline',
    meaning: 'The file is a baseline of the first release, but it is incomplete.',
    fix: [
      {
        text: 'Accept the findings of a report with waivers instead, using',
        command: preflight(
          'waiver',
          'add',
          '--all',
          '--from',
          'report.json',
          '--for',
          '30d',
          '--reason',
          '<TEXT>',
        ),
      },
    ],
  },
  RP1240: {
    name: 'damagedValueInHistory',
    title: 'damaged value in the history',
    meaning:
      'A stored report, snapshot or list of numbers cannot be read. The rest of the history can be used.',
    fix: ['Use another run. If more values get damaged, check the disk.'],
  },
  RP1241: {
    name: 'notAHistory',
    title: 'not a history',
    meaning: 'The database has tables of another program, so no history is created in it.',
    fix: [
      'Use a new file or an empty database.',
      'To share a PostgreSQL database, create the schema `restate_preflight` in it.',
    ],
  },
  RP1242: {
    name: 'historyDatabaseNotAvailable',
    title: 'history database not available',
    meaning: 'The PostgreSQL database of recorded runs cannot be reached, or has refused a request.',
    fix: [
      'Check that the server runs, that the database exists, and that the user can log in and write to it.',
    ],
  },
  RP1243: {
    name: 'invalidLocationOfHistory',
    title: 'invalid location of the history',
    meaning: 'The location is neither a file nor a valid URL of a PostgreSQL database.',
    fix: ['Use a file, or a URL such as postgres://USER@HOST:5432/DATABASE with the password in PGPASSWORD.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
