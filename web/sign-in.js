/**
 * Signing in: by name and password, by the link of an invitation, `/#welcome=qi_…`, by the key of a screen,
 * `/wall#key=qc_…`, or by the OpenID provider, which sends people back to `/#refused=…` if it did not work.
 */
import {Refusal, ask, gateways, insist, learn, placeOf} from './link.js'
import {make} from './page.js'
import {renew, stay} from './renewal.js'
import {inEachLanguage, offerLanguages, t} from './text.js'

/**
 * @typedef {{
 *   person: string, name: string, roles: string[], agent: boolean, until: string | null, renewed: boolean,
 *   gateways: string[], site: string, supervises: import('./part.js').Part, closes: import('./part.js').Part,
 * }} Person a screen has no name, and no end; `renewed` tells whether the OpenID provider is asked again and again; `closes` is
 *   about queues, which operators close, too
 */

/** The key that was in the address, until a gateway has taken it. */
let key = ''

/** Takes a value out of the address: it is no part of the history. @param {string} name */
function takeOut(name) {
  const parts = new URLSearchParams(location.hash.slice(1))
  const secret = parts.get(name) ?? ''
  if (secret) {
    parts.delete(name)
    const rest = String(parts)
    history.replaceState(null, '', location.pathname + (rest && `#${rest}`))
  }
  return secret
}

/** Who has signed in. Asks for it if nobody has; throws if no gateway answers. @returns {Promise<Person>} */
export async function person() {
  // The newest thing that pages use. Without it, they would say that no city answers. The wallboard needs it only for passwords.
  if (!AbortSignal.any && location.pathname !== '/wall') return refuseBrowser()
  const [invitation, refused] = [takeOut('welcome'), takeOut('refused')]
  key = takeOut('key') || key
  try {
    if (key) {
      const screen = known(await ask('POST', '/seat/key', {key}))
      key = ''
      return screen
    }
    return known(await (invitation ? fillIn(WELCOME, {invitation}) : ask('GET', placeOf('/seat/me'))))
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 401) throw error
    key = ''
    // The computer may have slept.
    const again = refused ? undefined : await renew().catch(() => undefined)
    return known(again ?? (await fillIn(SIGN_IN, {}, refused)))
  }
}

/** Says instead of the page that this browser is too old for it. @returns {Promise<never>} */
function refuseBrowser() {
  const text = make('p', {className: 'card'})
  inEachLanguage(() => (text.textContent = t('This browser is too old for this page. Update it, or use another one.')))
  document.body.classList.add('signed-out')
  document.body.append(make('div', {className: 'sign-in', role: 'main'}, text))
  return new Promise(() => {})
}

/** Ends the session of this browser. @returns {Promise<string | undefined>} where they sign out of the provider, too */
export const signOut = async () => (await ask('POST', '/seat/sign-out', {}))?.then

/** @param {Person} person */
function known(person) {
  learn(person.gateways)
  if (person.renewed) stay()
  return person
}

/** Why the provider has sent somebody back. @type {Record<string, () => string>} */
const REFUSED = {
  no: () => t('The sign-in was not finished. Please try again.'),
  nobody: () => t('You have no place here yet. Ask whoever looks after the contact centre.'),
  later: () => t('Nobody can sign in this way just now. Please try again.'),
}

const SIGN_IN = {
  path: '/seat/sign-in',
  fields: [
    {name: 'name', autocomplete: 'username', autocapitalize: 'none', spellcheck: false},
    {name: 'password', type: 'password', autocomplete: 'current-password'},
  ],
  texts: () => ({
    title: t('Sign in'),
    hint: '',
    labels: [t('Name'), t('Password')],
    button: t('Sign in'),
    refused: t('Name or password is wrong.'),
  }),
  others: offerProvider,
}

const WELCOME = {
  path: '/seat/welcome',
  fields: [{name: 'password', type: 'password', autocomplete: 'new-password', minLength: 12}],
  texts: () => ({
    title: t('Welcome'),
    hint: t('Choose a password of at least 12 characters, such as a few words that do not belong together.'),
    labels: [t('New password')],
    button: t('Begin'),
    refused: t('This invitation was used, or is too old. Load the page again to sign in, or ask for a new one.'),
  }),
  others: () => {},
}

/**
 * Shows a form instead of the page until a gateway takes what is in it. Then the page is loaded anew: what it has shown was for
 * whoever was there before.
 * @param {typeof SIGN_IN | typeof WELCOME} form
 * @param {object} more what is sent along
 * @param {string} [refused] why the provider has sent the person back
 * @returns {Promise<never>}
 */
function fillIn({path, fields, texts, others}, more, refused = '') {
  if (!AbortSignal.any) return refuseBrowser()
  const [title, languages] = [make('h1'), make('select')]
  const [hint, button] = [make('p', {className: 'soft'}), make('button', {className: 'main'})]
  const trouble = make('p', {className: 'bad', role: 'alert'})
  const crowd = make('p', {className: 'soft', role: 'alert', hidden: true})
  const inputs = fields.map(field => make('input', {required: true, maxLength: 256, ...field}))
  const labels = inputs.map(input => make('label', {}, make('span'), input))
  const form = make('form', {className: 'card'}, title, hint, ...labels, trouble, crowd, button)
  const place = make('div', {className: 'sign-in', role: 'main'}, form, languages)
  offerLanguages(languages)
  inEachLanguage(() => {
    const text = texts()
    ;[title.textContent, hint.textContent, button.textContent] = [text.title, text.hint, text.button]
    labels.forEach((label, at) => (label.children[0].textContent = text.labels[at]))
    crowd.textContent = t('Many people are signing in right now. This page tries again by itself.')
    languages.ariaLabel = t('Language')
    if (refused) trouble.textContent = REFUSED[refused]?.() ?? ''
  })
  others(form)
  document.body.classList.add('signed-out')
  document.body.append(place)
  inputs[0].focus()
  form.onsubmit = async event => {
    event.preventDefault()
    if (button.ariaBusy === 'true') return
    button.ariaBusy = 'true'
    trouble.textContent = refused = ''
    const end = new AbortController()
    // A browser may keep a page that somebody has left, and go on with it later.
    form.oninput = window.onpagehide = () => end.abort()
    try {
      const typed = {...Object.fromEntries(new FormData(form)), ...more}
      const {person} = await insist(path, typed, end.signal, () => (crowd.hidden = false))
      if (path === WELCOME.path) await tellName(form, person)
      location.reload()
    } catch (error) {
      if (!end.signal.aborted) trouble.textContent = whyNot(error, texts().refused)
      crowd.hidden = true
      button.ariaBusy = 'false'
    }
  }
  return new Promise(() => {})
}

/**
 * Tells somebody who is new by which name they sign in the next day, until they have read it.
 * @param {HTMLFormElement} form
 * @param {string} name
 */
function tellName(form, name) {
  const text = make('p', {role: 'status'})
  const button = make('button', {className: 'main'})
  form.replaceChildren(text, button)
  inEachLanguage(() => {
    text.textContent = t('From now on, you sign in with the name {name} and this password.', {name})
    button.textContent = t('Begin')
  })
  button.focus()
  return new Promise(done => {
    form.onsubmit = event => {
      event.preventDefault()
      done(undefined)
    }
  })
}

/** Offers to sign in by the OpenID provider, if there is one. @param {HTMLFormElement} form */
async function offerProvider(form) {
  const {provider} = await ask('GET', '/seat/ways').catch(() => ({provider: null}))
  if (!provider) return
  const button = make('button', {type: 'button'})
  inEachLanguage(() => (button.textContent = t('Sign in with {name}', {name: provider})))
  button.onclick = () => {
    const here = encodeURIComponent(location.pathname + location.hash)
    location.assign(`${gateways()[0]}/seat/oidc?to=${here}`)
  }
  form.append(button)
}

/** @param {unknown} error @param {string} refused */
function whyNot(error, refused) {
  if (!(error instanceof Refusal)) return t('No city answers. Please try again.')
  if (error.status === 401) return refused
  if (error.status === 400) return t('This password is easy to guess. Choose a longer one, without your name.')
  if (error.status !== 429) return t('It did not work: {why}', {why: error.message})
  const seconds = error.after
  return t('Too many tries. Wait for {seconds} second.', 'Too many tries. Wait for {seconds} seconds.', {seconds})
}
