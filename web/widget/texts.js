// The widget's texts. `{}` marks a text's parameter.

const ENGLISH = {
  title: 'Chat with us',
  open: 'Open chat',
  unread: 'Unread messages: {}',
  minimise: 'Minimise chat',
  messages: 'Messages',
  greeting: 'Hello! How can we help?',
  idle: 'Send a message to start',
  connecting: 'Connecting…',
  reconnecting: 'No connection. Reconnecting…',
  waiting: 'Waiting for an agent…',
  position: 'You are number {} in the queue',
  connected: '{} is in the chat',
  typing: '{} is typing…',
  agent: 'Agent',
  you: 'You',
  message: 'Message',
  placeholder: 'Write a message…',
  send: 'Send',
  sending: 'Sending…',
  sent: 'Sent',
  end: 'End chat',
  ended: 'The chat has ended',
  forget: 'Clear history',
  closed: 'We are offline',
  opens: 'We open again: {}.',
  busy: 'Nobody can chat right now.',
  later: 'Please try again later.',
  leave: 'Leave a message',
  invitation: 'Leave a message, and we will reply by e-mail.',
  name: 'Name (optional)',
  email: 'E-mail',
  back: 'Back to chat',
  thanks: 'Thank you! We will reply to {}.',
  tooFast: 'Too many messages. Please wait a moment.',
  badEmail: 'Check the e-mail address.',
  failed: 'That did not work. Please try again.',
  csat: 'How satisfied are you with this chat?',
  csatLow: 'not at all',
  csatHigh: 'very satisfied',
  nps: 'How likely are you to recommend us to a friend or colleague?',
  npsLow: 'not at all',
  npsHigh: 'extremely likely',
  rated: 'Thank you for your feedback!',
}

/** @typedef {keyof typeof ENGLISH} TextId */

/** @type {Record<string, typeof ENGLISH>} */
const TEXTS = {
  en: ENGLISH,
  uk: {
    title: 'Чат із нами',
    open: 'Відкрити чат',
    unread: 'Непрочитаних повідомлень: {}',
    minimise: 'Згорнути чат',
    messages: 'Повідомлення чату',
    greeting: 'Вітаємо! Чим можемо допомогти?',
    idle: 'Напишіть, щоб почати',
    connecting: 'З’єднання…',
    reconnecting: 'Немає зв’язку. Відновлюємо…',
    waiting: 'Очікуємо на оператора…',
    position: 'Ваше місце в черзі: {}',
    connected: '{} у чаті',
    typing: '{} пише…',
    agent: 'Оператор',
    you: 'Ви',
    message: 'Повідомлення',
    placeholder: 'Напишіть повідомлення…',
    send: 'Надіслати',
    sending: 'Надсилання…',
    sent: 'Надіслано',
    end: 'Завершити чат',
    ended: 'Чат завершено',
    forget: 'Очистити історію',
    closed: 'Ми не в мережі',
    opens: 'Початок роботи: {}.',
    busy: 'Зараз ніхто не може відповісти.',
    later: 'Спробуйте пізніше.',
    leave: 'Залишити повідомлення',
    invitation: 'Залиште повідомлення, і ми відповімо електронною поштою.',
    name: 'Ім’я (необов’язково)',
    email: 'Електронна пошта',
    back: 'Назад до чату',
    thanks: 'Дякуємо! Ми відповімо на {}.',
    tooFast: 'Забагато повідомлень. Трохи зачекайте.',
    badEmail: 'Перевірте адресу пошти.',
    failed: 'Не вдалося. Спробуйте ще раз.',
    csat: 'Наскільки ви задоволені цим чатом?',
    csatLow: 'зовсім ні',
    csatHigh: 'цілком',
    nps: 'Наскільки ймовірно, що ви порекомендуєте нас другові чи колезі?',
    npsLow: 'точно ні',
    npsHigh: 'обов’язково',
    rated: 'Дякуємо за відгук!',
  },
  ru: {
    title: 'Чат с нами',
    open: 'Открыть чат',
    unread: 'Непрочитанных сообщений: {}',
    minimise: 'Свернуть чат',
    messages: 'Сообщения',
    greeting: 'Здравствуйте! Чем можем помочь?',
    idle: 'Напишите, чтобы начать',
    connecting: 'Соединение…',
    reconnecting: 'Нет связи. Восстанавливаем…',
    waiting: 'Ожидаем оператора…',
    position: 'Ваше место в очереди: {}',
    connected: '{} в чате',
    typing: '{} печатает…',
    agent: 'Оператор',
    you: 'Вы',
    message: 'Сообщение',
    placeholder: 'Напишите сообщение…',
    send: 'Отправить',
    sending: 'Отправка…',
    sent: 'Отправлено',
    end: 'Завершить чат',
    ended: 'Чат завершён',
    forget: 'Очистить историю',
    closed: 'Мы не в сети',
    opens: 'Начало работы: {}.',
    busy: 'Сейчас никто не может ответить.',
    later: 'Попробуйте позже.',
    leave: 'Оставить сообщение',
    invitation: 'Оставьте сообщение, и мы ответим по электронной почте.',
    name: 'Имя (необязательно)',
    email: 'Электронная почта',
    back: 'Назад в чат',
    thanks: 'Спасибо! Мы ответим на {}.',
    tooFast: 'Слишком много сообщений. Немного подождите.',
    badEmail: 'Проверьте адрес почты.',
    failed: 'Не удалось. Попробуйте ещё раз.',
    csat: 'Насколько вы довольны этим чатом?',
    csatLow: 'совсем нет',
    csatHigh: 'полностью',
    nps: 'Насколько вероятно, что вы порекомендуете нас другу или коллеге?',
    npsLow: 'точно нет',
    npsHigh: 'обязательно',
    rated: 'Спасибо за отзыв!',
  },
}

/** The first supported language among the script element's, the page's and the browser's. */
export const language =
  [document.currentScript?.dataset.lang, document.documentElement.lang, ...navigator.languages]
    .map(tag => tag?.toLowerCase().split(/[-_]/)[0])
    .find(code => code && Object.hasOwn(TEXTS, code)) ?? 'en'

/** @type {(id: TextId, value?: string | number) => string} */
export const t = (id, value) => TEXTS[language][id].replace('{}', () => String(value))

/**
 * Formats a time, with its date unless that is today's.
 * @param {number} ms
 */
export function formatTime(ms) {
  const time = new Date(ms)
  const isToday = time.toDateString() === new Date().toDateString()
  const date = isToday ? {} : /** @type {const} */ ({day: 'numeric', month: 'short'})
  return time.toLocaleString(language, {...date, hour: 'numeric', minute: '2-digit'})
}
