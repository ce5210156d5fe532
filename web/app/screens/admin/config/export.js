// The download of the running configuration.

import {toastError} from '../../../components/toast.js'
import {get} from '../../../core/api.js'
import {saveFile} from '../section.js'

export async function downloadConfig() {
  try {
    const {toml} = await get('/v1/config/export', undefined, {slow: true})
    saveFile('centre.toml', toml, 'application/toml')
  } catch (error) {
    toastError(error)
  }
}
