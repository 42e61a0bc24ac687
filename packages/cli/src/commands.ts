import Autocomplete from './commands/autocomplete.ts'
import Calls from './commands/calls.ts'
import CanI from './commands/can-i.ts'
import Capture from './commands/capture.ts'
import Check from './commands/check.ts'
import ChecksList from './commands/checks-list.ts'
import ConfigInit from './commands/config-init.ts'
import ConfigPrint from './commands/config-print.ts'
import ConfigValidate from './commands/config-validate.ts'
import Diff from './commands/diff.ts'
import Explain from './commands/explain.ts'
import Forecast from './commands/forecast.ts'
import Gate from './commands/gate.ts'
import Guard from './commands/guard.ts'
import Help from './commands/help.ts'
import History from './commands/history.ts'
import HistoryCopy from './commands/history-copy.ts'
import HistoryDiff from './commands/history-diff.ts'
import HistoryExport from './commands/history-export.ts'
import HistoryShow from './commands/history-show.ts'
import MetadataDiff from './commands/metadata-diff.ts'
import MetadataGet from './commands/metadata-get.ts'
import MetadataList from './commands/metadata-list.ts'
import MetadataVersions from './commands/metadata-versions.ts'
import PlanRollingRestart from './commands/plan-rolling-restart.ts'
import PlanUpgrade from './commands/plan-upgrade.ts'
import PluginList from './commands/plugin-list.ts'
import PluginNew from './commands/plugin-new.ts'
import Replay from './commands/replay.ts'
import Serve from './commands/serve.ts'
import Status from './commands/status.ts'
import Trend from './commands/trend.ts'
import Verify from './commands/verify.ts'
import Version from './commands/version.ts'
import WaiverAdd from './commands/waiver-add.ts'
import WaiverList from './commands/waiver-list.ts'
import WaiverRemove from './commands/waiver-remove.ts'
import Wait from './commands/wait.ts'

/** The commands for oclif. Their IDs contain a colon instead of a space. */
export const commands = {
  autocomplete: Autocomplete,
  calls: Calls,
  'can-i': CanI,
  capture: Capture,
  check: Check,
  'checks:list': ChecksList,
  'config:init': ConfigInit,
  'config:print': ConfigPrint,
  'config:validate': ConfigValidate,
  diff: Diff,
  explain: Explain,
  forecast: Forecast,
  gate: Gate,
  guard: Guard,
  help: Help,
  history: History,
  'history:copy': HistoryCopy,
  'history:diff': HistoryDiff,
  'history:export': HistoryExport,
  'history:show': HistoryShow,
  'metadata:diff': MetadataDiff,
  'metadata:get': MetadataGet,
  'metadata:list': MetadataList,
  'metadata:versions': MetadataVersions,
  'plan:rolling-restart': PlanRollingRestart,
  'plan:upgrade': PlanUpgrade,
  'plugin:list': PluginList,
  'plugin:new': PluginNew,
  replay: Replay,
  serve: Serve,
  status: Status,
  trend: Trend,
  verify: Verify,
  version: Version,
  'waiver:add': WaiverAdd,
  'waiver:list': WaiverList,
  'waiver:remove': WaiverRemove,
  wait: Wait,
}
