import {canOpen, routeOf} from '../../core/router.js'

/** @param {{channel: string}} contact */
export const isWritten = ({channel}) => ['chat', 'email', 'message'].includes(channel)

export const canReadMessages = () => canOpen(routeOf('/messages') ?? {roles: []})
