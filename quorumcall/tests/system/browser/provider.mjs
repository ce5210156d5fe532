// An OpenID provider that signs in a test user without a prompt. It reads commands from stdin, one per line.
// By the library's default, ID tokens have only `sub`, and the other claims come from UserInfo.
// node provider.mjs LIBRARY CERTIFICATE KEY ADDRESS PAGES LISTEN_IP
import {readFileSync} from 'node:fs'
import {createServer} from 'node:https'
import {createInterface} from 'node:readline'

const [library, certificate, key, address, pages, ip] = process.argv.slice(2)
const {default: Provider} = await import(library)

let isDisabled = false
let namesAgain = true
let isUserInfoDown = false
/** The users, by subject. */
const people = {
  f3a1: {preferred_username: 'Marta@example.com', groups: ['canteen', 'leads']},
  f3a2: {preferred_username: 'Sofia@example.com', groups: ['canteen', 'renewals']},
  f3a3: {preferred_username: 'keeper', groups: []},
  f3a4: {preferred_username: 'keeper', groups: ['leads']},
}
/** Who sits at the browser. */
let person = 'f3a1'

const provider = new Provider(`https://${address}`, {
  clients: [
    {
      client_id: 'desk',
      token_endpoint_auth_method: 'none',
      grant_types: ['authorization_code', 'refresh_token'],
      redirect_uris: [`${pages}/seat/oidc/back`],
      post_logout_redirect_uris: [`${pages}/`],
    },
  ],
  claims: {openid: ['sub'], profile: ['preferred_username', 'groups']},
  cookies: {keys: ['a secret of this test']},
  findAccount: async (_, accountId) => (isDisabled ? undefined : {accountId, claims: async () => ({sub: accountId, ...people[accountId]})}),
  issueRefreshToken: async () => true,
  async loadExistingGrant({oidc}) {
    const grant = new oidc.provider.Grant({clientId: oidc.client.clientId, accountId: oidc.session.accountId})
    grant.addOIDCScope('openid profile')
    await grant.save()
    return grant
  },
  interactions: {url: (_, {uid}) => `/interaction/${uid}`},
  features: {
    devInteractions: {enabled: false},
    rpInitiatedLogout: {
      enabled: true,
      logoutSource: async (context, form) => {
        context.body = `<!doctype html>${form}<button form="op.logoutForm" name="logout" value="yes">Leave Example ID</button>`
      },
    },
  },
})

provider.use(async (context, next) => {
  await next()
  if (!namesAgain && context.oidc?.params?.grant_type === 'refresh_token') delete context.body.id_token
})
const answer = provider.callback()
const files = {cert: readFileSync(certificate), key: readFileSync(key)}
const server = createServer(files, (request, response) => {
  if (isUserInfoDown && request.url === '/me') return response.writeHead(503).end()
  if (!request.url.startsWith('/interaction/')) return answer(request, response)
  return provider.interactionFinished(request, response, {login: {accountId: person}})
})
const deeds = {
  disable: () => (isDisabled = true),
  enable: () => (isDisabled = false),
  'renew without ID tokens': () => (namesAgain = false),
  'fail UserInfo': () => (isUserInfoDown = true),
  'restore UserInfo': () => (isUserInfoDown = false),
  'omit groups': () => delete people.f3a1.groups,
  'restore groups': () => (people.f3a1.groups = ['leads']),
  'seat sofia': () => (person = 'f3a2'),
  'seat keeper': () => (person = 'f3a3'),
  'seat namesake': () => (person = 'f3a4'),
  'rename keeper': () => (people.f3a3.preferred_username = 'renamed'),
  fall() {
    server.close()
    server.closeAllConnections()
  },
}
createInterface({input: process.stdin})
  .on('line', deed => {
    deeds[deed]()
    console.log('done')
  })
  .on('close', () => process.exit())
const [, port] = address.split(':')
server.listen(Number(port), ip, () => console.log('done'))
