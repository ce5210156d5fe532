/** Alarms, with who has them and what the next shift should know. */
import {nameOf, t} from './text.js'
import {beside, when} from './words.js'

/**
 * @typedef {{
 *   id: string, text: string, texts: Record<string, string>, meaning: string, meanings: Record<string, string>,
 *   command: string, command_without_breaks?: string | null, critical: boolean, acknowledged_by: string | null,
 *   acknowledged_since_ms: number | null, note: string | null,
 * }} Alarm
 */

/** Who has an alarm, and their note. @param {Alarm} alarm */
export const heldBy = ({acknowledged_by: who, acknowledged_since_ms: since, note}) => [
  who && since ? t('{who} has it since {time}', {who, time: when(since)}) : who,
  note,
]

/** An alarm in a line. @param {Alarm} alarm */
export const lineOf = alarm => beside([nameOf({name: alarm.text, names: alarm.texts}), ...heldBy(alarm)])

/**
 * What an alarm means, and with which command to begin: breaks can only be ended if there are some.
 * @param {Alarm} alarm
 * @param {import('./queue.js').Queue[]} [queues]
 */
export function adviceOn({id, meaning: name, meanings: names, command, command_without_breaks: other}, queues = []) {
  const hasBreaks = queues.some(({queue, agents}) => id.endsWith(`:${queue}`) && agents.not_ready > 0)
  const line = hasBreaks ? command : other || command
  return beside([nameOf({name, names}), line && `quorumcall ${line}`])
}
