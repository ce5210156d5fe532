import {Draft} from '../../../core/drafts.js'

/** An evaluation in progress, which this browser keeps until submission, sign-out or 12 hours without an edit. */
export class ReviewDraft {
  #stored

  /** @param {string} reviewer @param {import('../model.js').Review} review */
  constructor(reviewer, {id, opened_at}) {
    // Ids can repeat after a restore from a backup.
    this.#stored = new Draft(reviewer, `review ${id} ${opened_at}`)
    const {answers = [], comments = [], typed = {text: ''}} = JSON.parse(this.#stored.read().text || '{}')
    /** @type {import('../model.js').Answers} */
    this.answers = new Map(answers)
    /** @type {import('../model.js').Comment[]} */
    this.comments = comments
    /** The comment that has not been added yet. @type {import('../model.js').Comment} */
    this.typed = typed
  }

  save() {
    const {answers, comments, typed} = this
    this.#stored.write({text: JSON.stringify({answers: [...answers], comments, typed})})
  }

  remove() {
    this.#stored.remove()
  }
}
