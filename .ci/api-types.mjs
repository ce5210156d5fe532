// Prints TypeScript types for the schemas of the OpenAPI document whose path is the argument.
import {readFileSync} from 'node:fs'

const {schemas} = JSON.parse(readFileSync(process.argv[2], 'utf8')).components

const comment = ({description}, indent) =>
  description ? `${indent}/** ${description.replaceAll('*/', '* /').replace(/\s+/g, ' ')} */\n` : ''
const group = type => (/ [|&] /.test(type) ? `(${type})` : type)

function objectType({properties, required = [], additionalProperties: values}, indent) {
  if (!properties) return `{[key: string]: ${typeof values === 'object' ? typeOf(values, indent) : 'any'}}`
  const inner = `${indent}  `
  const fields = Object.entries(properties).map(([name, schema]) => {
    const key = (/^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name)) + (required.includes(name) ? '' : '?')
    return `${comment(schema, inner)}${inner}${key}: ${typeOf(schema, inner)}\n`
  })
  return `{\n${fields.join('')}${indent}}`
}

function plainType(type, schema, indent) {
  if (type === 'object') return objectType(schema, indent)
  if (type === 'array') return `${group(typeOf(schema.items ?? {}, indent))}[]`
  return type === 'integer' ? 'number' : type
}

function typeOf(schema, indent) {
  if (schema.const !== undefined) return JSON.stringify(schema.const)
  if (schema.enum) return schema.enum.map(value => JSON.stringify(value)).join(' | ')
  const alternatives = (schema.oneOf ?? schema.anyOf ?? []).map(part => typeOf(part, indent))
  const types = [schema.type ?? (schema.properties ? 'object' : [])].flat()
  const parts = [
    schema.$ref?.split('/').at(-1),
    ...(schema.allOf ?? []).map(part => typeOf(part, indent)),
    types.map(type => plainType(type, schema, indent)).join(' | '),
    [...new Set(alternatives)].join(' | '),
  ].filter(Boolean)
  return parts.length > 1 ? parts.map(group).join(' & ') : (parts[0] ?? 'any')
}

console.log('// Generated from the OpenAPI document by .ci/api-types.mjs. To update it, run')
console.log('// UPDATE_DOCS=1 cargo test --workspace --test system openapi::')
for (const name of Object.keys(schemas).sort()) {
  console.log(`\n${comment(schemas[name], '')}export type ${name} = ${typeOf(schemas[name], '')}`)
}
