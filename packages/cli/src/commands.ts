import Autocomplete from './commands/autocomplete.ts'
import Calls from './commands/calls/calls.ts'
import CanI from './commands/can-i/can-i.ts'
import CanIConfigure from './commands/can-i/can-i-configure.ts'
import CanIRegister from './commands/can-i/can-i-register.ts'
import CanIRemove from './commands/can-i/can-i-remove.ts'
import CanIRemoveDeployment from './commands/can-i/can-i-remove-deployment.ts'
import CanIRestart from './commands/can-i/can-i-restart.ts'
import CanIStop from './commands/can-i/can-i-stop.ts'
import CanIUpgrade from './commands/can-i/can-i-upgrade.ts'
import Capture from './commands/capture/capture.ts'
import Check from './commands/check.ts'
import ChecksList from './commands/checks-list.ts'
import ConfigInit from './commands/config-init.ts'
import ConfigPrint from './commands/config-print.ts'
import ConfigValidate from './commands/config-validate.ts'
import Diff from './commands/diff/diff.ts'
import Explain from './commands/explain.ts'
import Forecast from './commands/forecast.ts'
import Gate from './commands/gate/gate.ts'
import Guard from './commands/guard/guard.ts'
import Help from './commands/help.ts'
import History from './commands/history.ts'
import HistoryCopy from './commands/history-copy.ts'
import HistoryDiff from './commands/history-diff.ts'
import HistoryExport from './commands/history-export.ts'
import HistoryShow from './commands/history-show.ts'
import MetadataDiff from './commands/metadata/metadata-diff.ts'
import MetadataGet from './commands/metadata/metadata-get.ts'
import MetadataList from './commands/metadata/metadata-list.ts'
import MetadataVersions from './commands/metadata/metadata-versions.ts'
import PlanRollingRestart from './commands/plan/plan-rolling-restart.ts'
import PlanUpgrade from './commands/plan/plan-upgrade.ts'
import PluginList from './commands/plugin-list.ts'
import PluginNew from './commands/new-plugin/plugin-new.ts'
import Replay from './commands/replay.ts'
import Serve from './commands/serve/serve.ts'
import Status from './commands/status/status.ts'
import Trend from './commands/trend.ts'
import Verify from './commands/verify/verify.ts'
import Version from './commands/version.ts'
import WaiverAdd from './commands/waivers/waiver-add.ts'
import WaiverList from './commands/waivers/waiver-list.ts'
import WaiverRemove from './commands/waivers/waiver-remove.ts'
import Wait from './commands/wait.ts'

/** The commands for oclif. Their IDs contain a colon instead of a space. */
export const commands = {
  autocomplete: Autocomplete,
  calls: Calls,
  'can-i': CanI,
  'can-i:configure': CanIConfigure,
  'can-i:register': CanIRegister,
  'can-i:remove': CanIRemove,
  'can-i:remove:deployment': CanIRemoveDeployment,
  'can-i:restart': CanIRestart,
  'can-i:stop': CanIStop,
  'can-i:upgrade': CanIUpgrade,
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
