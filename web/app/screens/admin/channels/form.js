// The form of a chat widget, mailbox, Telegram bot or dialled number.

import {field} from '../../../components/field.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {fieldPair, switchField, toOptions} from '../config/form.js'
import {inputValue} from '../section.js'
import {serversOf, TYPES, toEntryValue} from './model.js'

/** @typedef {import('../config/model.js').Config} Config */
/** @typedef {import('./model.js').ChannelType} ChannelType */

const QUESTIONS = ['csat', 'nps']

/** @param {string} key A key of a channel's table. */
const labelOf = key => t(`channels-field-${key.replaceAll('_', '-')}`)

/**
 * Builds the controls of one type. Each is named after its key in `centre.toml`.
 * @param {ChannelType} type
 * @param {Record<string, any>} table
 * @param {Config} config
 * @param {Node} secret
 */
function controls(type, table, config, secret) {
  /** @param {string} key @param {Record<string, any>} [options] */
  function control(key, options = {}) {
    const value = [table[key] ?? ''].flat().join(options.type === 'textarea' ? '\n' : ', ')
    return field({label: labelOf(key), name: `${type}.${key}`, value, autocomplete: 'off', ...options})
  }
  const optional = (/** @type {Config['flows']} */ objects) => [
    {value: '', label: t('channels-none')},
    ...toOptions(objects),
  ]
  const template = {type: 'textarea', rows: 2, maxlength: 4000}
  const allowlist = () => control('private_addresses', {hint: t('channels-private-hint')})
  switch (type) {
    case 'chat':
      return [
        control('origins', {type: 'textarea', placeholder: 'https://shop.example', hint: t('channels-origins-hint')}),
        control('offline_mailbox', {options: optional(config.channels.filter(({entry}) => entry.mailbox))}),
        ...QUESTIONS.map(name => switchField(t(`channels-ask-${name}`), name, table.survey?.includes(name))),
        switchField(labelOf('form'), 'form', table.form),
        control('identity_key', {hint: t('channels-identity-hint')}),
      ]
    case 'mailbox':
      return [
        control('address', {required: true, placeholder: 'support@shop.example'}),
        fieldPair(
          control('imap', {required: true, placeholder: 'imap.shop.example'}),
          control('smtp', {required: true, placeholder: 'smtp.shop.example:587'}),
        ),
        secret,
        fieldPair(
          control('user', {placeholder: t('channels-user-default')}),
          control('folder', {placeholder: 'INBOX'}),
        ),
        allowlist(),
        control('aliases', {hint: t('channels-aliases-hint')}),
        control('signature', template),
        control('acknowledgement', template),
      ]
    case 'telegram':
      return [
        secret,
        control('greeting', template),
        control('acknowledgement', template),
        control('api_url', {placeholder: 'https://api.telegram.org'}),
        allowlist(),
      ]
    default:
      return [
        control('number', {required: true, hint: t('channels-number-hint')}),
        control('flow', {options: optional(config.flows), hint: t('channels-flow-hint')}),
      ]
  }
}

/**
 * @param {ChannelType} type
 * @param {Record<string, any>} entry
 * @param {Config} config
 * @param {boolean} hasSecret
 * @returns {import('../config/editor.js').KindForm}
 */
export function buildChannelForm(type, entry, config, hasSecret) {
  const {contactType, needsSecret} = TYPES[type]
  const secret = field({
    label: t(type === 'telegram' ? 'channels-token' : 'channels-password'),
    name: 'secret',
    type: 'password',
    autocomplete: 'new-password',
    hint: t(hasSecret ? 'channels-secret-kept' : 'channels-secret-hint'),
  })
  const options = toOptions(config.queues.filter(queue => queue.entry.channels.includes(contactType)))
  const hint = options.length === 0 && h('a', {class: 'link', href: '/admin/queues'}, t('channels-no-queue'))
  const queue = field({
    label: labelOf('queue'),
    name: 'queue',
    options,
    value: entry.queue ?? options[0]?.value,
    required: true,
    hint,
  })
  return {
    content: [queue, ...controls(type, entry[type] ?? {}, config, secret)],
    hasOtherInput: form => Boolean(new FormData(form).get('secret')),
    read(form, errors) {
      const data = new FormData(form)
      const keys = [...data.keys()].filter(name => name.startsWith(`${type}.`)).map(name => name.split('.')[1])
      const table = Object.fromEntries(keys.map(key => [key, toEntryValue(key, inputValue(form, `${type}.${key}`))]))
      if (type === 'chat')
        table.survey = [...new Set([...(entry.chat?.survey ?? []), ...QUESTIONS])].filter(name => data.has(name))
      if (data.has('form')) Object.assign(table, {form: true})
      // These keys are edited in centre.toml.
      if (type === 'mailbox') Object.assign(table, {rule: entry.mailbox?.rule, sent_folder: entry.mailbox?.sent_folder})
      const keepsSecret = hasSecret && serversOf(table) === serversOf(entry[type])
      if (needsSecret && !keepsSecret && !data.get('secret'))
        errors.set('secret', t(hasSecret ? 'channels-secret-again' : 'field-required'))
      return {queue: inputValue(form, 'queue'), [type]: table}
    },
  }
}
