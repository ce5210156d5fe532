/** Names of administrative commands. A screen that uses them loads the `commands` messages. */
import {t} from './i18n.js'

/** The commands with a translated name. Others keep the name that the command line uses. */
const NAMED = new Set(
  `agent-put agent-delete agent-move agent-end-move agent-ready agent-not-ready agent-log-out
  agent-listen principal-put principal-delete skill-put skill-delete queue-put queue-delete
  queue-close queue-reopen calendar-put calendar-delete timetable-put break-put break-delete
  script-put script-delete
  flow-put flow-delete prompt-upload prompt-delete prompt-record prompt-play prompt-emergency
  disposition-put disposition-delete settings-put site-put site-drain site-cancel-drain
  identity-bind identity-unbind
  identity-invite identity-delete-password identity-revoke identity-issue identity-key-add
  identity-key-revoke choose-a-password sign-in sign-out webhook-add webhook-remove contact-show
  webhook-replay inbox-import inbox-skip-import
  contact-dismiss contact-move contact-remove contact-export customer-show customer-export customer-erase
  report-contacts recording-play alarm-acknowledge announcement-post announcement-withdraw
  snapshot-check-failed snapshot-discard snapshot-restore snapshot-resume
  backup-put backup-delete snapshot-secret snapshot-key snapshot-key-confirm snapshot-now
  snapshot-save drill-run identity-reactivate elevate agent-teams site-delete site-return
  site-failover cluster-transfer-leader cluster-finalize-upgrade node-add node-remove service-retire
  queue-callbacks principal-limit campaign-create campaign-set campaign-pause campaign-resume campaign-reset campaign-add
  campaign-end campaign-delete campaign-export dnc-add dnc-remove dnc-import dnc-delete inbox-delete message-release
  conversation-whisper conversation-assign conversation-close customer-block customer-unblock customer-name
  customer-change customer-link customer-unlink
  agent-set-pin agent-clear-pin correct-pin incorrect-pin
  channel-put channel-delete channel-set-secret gateway-enrol
  score-card-put score-card-delete quality-policy-put quality-policy-delete review-open review-score
  review-dispute review-resolve review-close recording-abandon recording-download recording-transcript recording-search`.split(
    /\s+/,
  ),
)

/** @param {string} command A command's name, such as `agent put`. */
export function commandLabel(command) {
  const id = command.replace(/ --.*/, '').replaceAll(' ', '-')
  return NAMED.has(id) ? t(`commands-name-${id}`) : command
}
