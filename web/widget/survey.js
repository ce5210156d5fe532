// The survey after a chat. It asks one question at a time, and sends each answer at once.

import {button, h, setText} from './dom.js'
import {t} from './texts.js'

/** @import {Chat} from './chat.js' */
/** @typedef {'csat' | 'nps'} Question */

const SCALES = {csat: [1, 2, 3, 4, 5], nps: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]}

/** @type {(chat: Chat, question: Question) => HTMLElement} */
function surveyScale(chat, question) {
  const scores = SCALES[question]
  const buttons = scores.map(score => button('', String(score), () => chat.rate(question, score)))
  // The second click of a double click would answer the next question.
  const row = h('div', {class: 'scale'}, ...buttons)
  row.addEventListener('click', event => event.detail > 1 && event.stopPropagation(), {capture: true})
  const ends = [`${scores[0]} – ${t(`${question}Low`)}`, `${scores.at(-1)} – ${t(`${question}High`)}`]
  const legend = h('small', {id: question}, ...ends.map(text => h('span', {}, text)))
  return h('div', {role: 'group', 'aria-label': t(question), 'aria-describedby': question}, row, legend)
}

export class Survey {
  #prompt = h('p', {role: 'status'})

  /** @param {Chat} chat @param {Question[]} questions */
  constructor(chat, questions) {
    this.chat = chat
    this.questions = questions
    this.scales = questions.map(question => surveyScale(chat, question))
    this.element = h('div', {class: 'survey', tabindex: '-1'}, this.#prompt, ...this.scales)
  }

  render() {
    const {chat, questions, scales, element} = this
    const {surveyKey, visitor} = chat
    const next = questions.find(question => visitor.rated?.[question] !== surveyKey)
    element.hidden = !surveyKey || !questions.length
    setText(this.#prompt, element.hidden ? '' : t(next ?? 'rated'))
    scales.forEach((scale, index) => {
      const isHidden = questions[index] !== next
      if (isHidden && scale.matches(':focus-within')) element.focus()
      scale.hidden = isHidden
    })
  }
}
