/** The entry point of the CLI for its launcher and oclif. */
export { commands } from './commands.ts'
export { TaskHelp } from './help/task-help.ts'
export { refuseUnknownCommand } from './help/unknown-command.ts'
export { main } from './main.ts'
