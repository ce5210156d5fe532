/** The pages before a session: sign-in by password or single sign-on, and accepting an invitation. */
import {ask, askAt, gateways, insist, Refusal} from '../../link.js'
import {field, select, validate} from '../components/field.js'
import {button} from '../components/widgets.js'
import {h, icon, setText} from './dom.js'
import {LANGUAGES, language, setLanguage, t} from './i18n.js'
import {takeFromFragment} from './session.js'

export const PASSWORD_LENGTH_MIN = 12
const INPUT_LENGTH_MAX = 256
/** The reasons that the gateway gives for a failed single sign-on. */
const SSO_ERRORS = ['no', 'nobody', 'later', 'unbound', 'taken', 'expired']
/** The failures that the owner of an account can fix by binding it with the password. */
const BINDABLE_ERRORS = ['nobody', 'unbound', 'taken', 'expired']
/** How long the page's own gateway may take to respond, before single sign-on starts at another. */
const OWN_GATEWAY_TIMEOUT_MS = 2000
const BIND_PATH = '/seat/oidc/bind'
/** The paths to which the gateway returns after single sign-on. */
const RETURN_PATHS = ['/', '/floor', '/wall']

/** Shows `card` as the whole page. @param {HTMLElement} card @param {string} title @param {() => void} [beforeReload] */
function showCard(card, title, beforeReload) {
  const languages = select(
    Object.entries(LANGUAGES).map(([value, label]) => ({value, label})),
    {
      value: language(),
      'aria-label': t('account-language'),
      onchange(/** @type {{target: HTMLSelectElement}} */ {target}) {
        beforeReload?.()
        setLanguage(target.value)
      },
    },
  )
  const brand = h('div', {class: 'brand'}, h('span', {class: 'brand__mark'}, icon('logo')), 'Quorumcall')
  card.classList.add('card', 'sign-in__card')
  card.prepend(h('h1', null, title))
  document.title = `${title} · Quorumcall`
  document.querySelector('.sign-in')?.remove()
  document.body.append(h('main', {class: 'sign-in'}, brand, card, languages))
  card.querySelector(/** @type {'input'} */ ('input:not([type=hidden]), button'))?.focus()
}

/** @param {unknown} error @param {string} rejected The text for wrong credentials. */
export function describeFailure(error, rejected) {
  if (!(error instanceof Refusal)) return t('error-unreachable')
  if (error.status === 401) return rejected
  if (error.status === 400) return t('sign-in-weak-password')
  if (error.status === 409) return t('sign-in-bind-needs-upgrade')
  if (error.status === 429) return t('sign-in-rate-limited', {seconds: error.after})
  return t('error-other', {detail: error.message})
}

/**
 * Builds a form that posts a password, and retries while the gateway is overloaded. A button from
 * `bindButton` posts the form to the provider's sign-in instead.
 * @param {object} options
 * @param {string} options.path
 * @param {Node[]} options.fields
 * @param {string} options.submitLabel
 * @param {string} options.rejected
 * @param {string} [options.initialError]
 * @param {(user: import('./store.js').User) => void} options.onSuccess
 */
function passwordForm({path, fields, submitLabel, rejected, initialError, onSuccess}) {
  const message = h('p', {class: 'toned is-bad', role: 'alert'}, initialError)
  const submit = button(submitLabel, {kind: 'primary', type: 'submit'})
  const form = h('form', {novalidate: true}, fields, message, submit)
  form.onsubmit = async event => {
    event.preventDefault()
    const binds = event.submitter?.dataset.binds !== undefined
    const body = Object.fromEntries(new FormData(form))
    // An invitation binds its account without a password.
    const proof = binds && body.invitation ? {invitation: body.invitation} : undefined
    if (submit.ariaBusy === 'true' || !(proof || validate(form))) return
    submit.ariaBusy = 'true'
    setText(message, '')
    const attempt = new AbortController()
    // The back-forward cache would otherwise resume the attempt of a user who has left.
    form.oninput = window.onpagehide = () => attempt.abort()
    try {
      const onOverload = () => setText(message, t('sign-in-overloaded'))
      const response = await insist(binds ? BIND_PATH : path, proof ?? body, attempt.signal, onOverload)
      if (!binds) return onSuccess(response)
      // The user may come back from the provider through the back-forward cache.
      submit.ariaBusy = 'false'
      location.assign(response.then)
    } catch (error) {
      setText(message, attempt.signal.aborted ? '' : describeFailure(error, rejected))
      submit.ariaBusy = 'false'
    }
  }
  return form
}

/** @param {string} label */
const bindButton = label => button(label, {icon: 'shield', type: 'submit', 'data-binds': ''})

/** Resolves to the provider's name. Without a response, passwords remain the only method. @returns {Promise<string | undefined>} */
const providerName = () =>
  ask('GET', '/seat/ways').then(
    ({provider}) => provider,
    () => undefined,
  )

/** Prefers the page's own origin, because the user returns to the origin at which single sign-on starts. */
async function startSingleSignOn() {
  const {pathname, search, hash} = location
  const isDirect = RETURN_PATHS.includes(pathname) && !search
  const to = isDirect ? pathname + hash : `/floor#${new URLSearchParams({return: pathname + search + hash})}`
  const origin = await askAt(location.origin, 'GET', '/seat/ways', undefined, OWN_GATEWAY_TIMEOUT_MS).then(
    () => location.origin,
    () => gateways()[0],
  )
  location.assign(`${origin}/seat/oidc?${new URLSearchParams({to})}`)
}

/** Shows the sign-in form, and reloads after a sign-in. @param {string} ssoError */
export async function showSignIn(ssoError) {
  const limits = {required: true, maxlength: INPUT_LENGTH_MAX}
  const form = passwordForm({
    path: '/seat/sign-in',
    fields: [
      field({
        label: t('sign-in-name'),
        name: 'name',
        autocomplete: 'username',
        autocapitalize: 'none',
        spellcheck: 'false',
        ...limits,
      }),
      field({
        label: t('sign-in-password'),
        name: 'password',
        type: 'password',
        autocomplete: 'current-password',
        ...limits,
      }),
    ],
    submitLabel: t('sign-in-title'),
    rejected: t('sign-in-rejected'),
    initialError: SSO_ERRORS.includes(ssoError) ? t(`sign-in-sso-${ssoError}`) : '',
    onSuccess: () => location.reload(),
  })
  showCard(form, t('sign-in-title'))
  const provider = await providerName()
  if (!provider) return
  if (BINDABLE_ERRORS.includes(ssoError)) form.append(bindButton(t('sign-in-bind', {provider})))
  form.append(button(t('sign-in-provider', {provider}), {icon: 'shield', onclick: startSingleSignOn}))
}

/** Lets an invited user choose a password or single sign-on. @param {string} invitation */
export async function showInvitation(invitation) {
  const form = passwordForm({
    path: '/seat/welcome',
    fields: [
      h('input', {type: 'hidden', name: 'invitation', value: invitation}),
      field({
        label: t('invitation-password'),
        hint: t('invitation-hint', {count: PASSWORD_LENGTH_MIN}),
        name: 'password',
        type: 'password',
        autocomplete: 'new-password',
        required: true,
        minlength: PASSWORD_LENGTH_MIN,
        maxlength: INPUT_LENGTH_MAX,
      }),
    ],
    submitLabel: t('invitation-submit'),
    rejected: t('invitation-rejected'),
    onSuccess({person}) {
      const proceed = button(t('invitation-continue'), {kind: 'primary', onclick: () => location.reload()})
      showCard(
        h('div', null, h('p', {role: 'status'}, t('invitation-user-name', {name: person})), proceed),
        t('invitation-done'),
      )
    },
  })
  const restoreLink = () => history.replaceState(null, '', `#${new URLSearchParams({welcome: invitation})}`)
  showCard(form, t('invitation-title'), restoreLink)
  takeFromFragment('welcome')
  const provider = await providerName()
  if (provider) form.append(bindButton(t('invitation-provider', {provider})))
}

export function showUnsupportedBrowser() {
  showCard(h('div', null, h('p', null, t('unsupported-detail'))), t('unsupported-title'))
}
