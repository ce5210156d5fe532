// "Try it": takes the caller's part in an unsaved flow, without a call.

import {openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {button} from '../../../components/widgets.js'
import {describeError, post} from '../../../core/api.js'
import {h, patch, setText} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {switchField} from '../config/form.js'
import {operandName} from './labels.js'

/** @typedef {{heard: [string, string, string][], step: string, action: string, target: string}} TrialState */

/** The events, other than keys, that each action waits for. @type {Record<string, string[]>} */
const EVENTS = {
  wait: ['timeout'],
  lookup: ['found', 'not-found', 'failed'],
  callback: ['succeeded', 'failed'],
  voicemail: ['succeeded', 'failed'],
}

/** Parses `name=value` pairs that semicolons separate. @param {string} text */
const parseAttributes = text =>
  Object.fromEntries([...text.matchAll(/([^\s;=]+)\s*=([^;]*)/g)].map(([, name, value]) => [name, value.trim()]))

/** @param {import('../config/model.js').Entry} flow @param {import('../config/model.js').Config} config @param {AbortSignal} [signal] */
export function tryFlow(flow, config, signal) {
  const log = h('ol', {
    class: 'boxed flow-trial__log',
    tabindex: 0,
    'aria-label': t('flows-try-log'),
    'aria-live': 'polite',
  })
  const status = h('p', {class: 'callout is-accent', role: 'status'})
  const controls = h('div', {class: 'row row--wrap'})
  const settings = h(
    'div',
    {class: 'stack', onchange: restart},
    field({label: t('flows-try-attributes'), name: 'attributes', placeholder: 'from=+380441234567; balance=120.50'}),
    switchField(t('flows-try-open'), 'is_open', true),
  )
  const [attributes, isOpen] = settings.querySelectorAll('input')
  /** @type {unknown[]} */
  let events = []
  // Requests run in order, so that quickly pressed keys are not lost.
  let pending = Promise.resolve()

  /** @param {TrialState} state */
  function show({heard, step, action, target}) {
    log.append(
      ...heard.map(([at, kind, value]) =>
        h('li', null, h('small', null, at), ' ', `${t(`flows-speech-${kind}`)}: ${value}`),
      ),
    )
    log.scrollTop = log.scrollHeight
    setText(status, t(`flows-try-${action.replace('_', '-')}`, {step, target: operandName(action, target, config)}))
    /** @param {string} label @param {unknown} event */
    const control = (label, event) => button(label, {key: label, onclick: () => advance(event, label)})
    patch(
      controls,
      ...[...(action === 'wait' ? '1234567890*#' : '')].map(key => control(key, {key})),
      ...(EVENTS[action] ?? []).map(name =>
        control(t(`flows-try-event-${name}`), name === 'found' ? {found: {}} : name),
      ),
    )
  }

  /** Adds an event, or starts again without one. @param {unknown} [event] @param {string} [label] */
  function advance(event, label) {
    const run = async () => {
      const next = event ? [...events, event] : []
      const state = await post('/seat/ivr/trial', {
        flow,
        is_open: isOpen.checked,
        attributes: parseAttributes(attributes.value),
        events: next,
      })
      events = next
      if (event) log.append(h('li', {class: 'flow-trial__input'}, label))
      else log.replaceChildren()
      show(state)
    }
    pending = pending.then(run).catch(error => setText(status, describeError(error)))
  }

  function restart() {
    advance()
  }

  restart()
  return openDialog({
    title: t('flows-try'),
    subtitle: t('flows-try-hint'),
    body: [log, status, controls, settings],
    note: button(t('flows-try-restart'), {onclick: restart}),
    onSubmit: () => false,
    signal,
  })
}
