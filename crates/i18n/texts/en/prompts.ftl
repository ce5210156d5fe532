### Prompts, audio files and the emergency message.

audio-damaged = the file is corrupt or truncated; copy it again, or recover its remaining audio with `{ $command }`
audio-opposite-phase = the channels have opposite phase, so callers would hear silence; keep one channel with `{ $command }`
audio-sample-rate = the sample rate of { $rate } Hz is not supported
audio-too-large = the file is larger than { $mebibytes } MiB
audio-too-long = the audio is longer than 10 minutes
audio-too-short = the audio is empty or shorter than 0.1 seconds
audio-unknown-format = the file is not WAV, MP3, M4A, Ogg Vorbis or FLAC audio, nor named .ulaw, .alaw or .sln; convert it with `{ $command }`
audio-unsupported-codec = the file uses an unsupported codec, such as Opus or GSM; convert it with `{ $command }`
prompt-call-discarded = the call ended before the recording was saved
prompt-call-failed = the call failed, or the site's gateway did not start it
prompt-call-incomplete = not completed: { $name }
prompt-call-remedy = check the prompt with `{ $command }`, then try again
prompt-call-ringing = Calling { $phone }.
prompt-call-unanswered = the phone was busy, unreachable or not answered
prompt-delete-audio-plan = delete the audio of prompt { $prompt } (language: { $language })
prompt-delete-plan = delete prompt { $prompt }
prompt-downloaded = Saved prompt { $prompt } ({ $audio }) to { $file }.
prompt-emergency-is-off = The emergency message is off.
prompt-emergency-is-on = The emergency message is on: { $prompt }, switched on by { $who } at { $since }.
prompt-emergency-off-plan = switch the emergency message off at all sites
prompt-emergency-on-plan = play { $prompt } as the emergency message at all sites
prompt-file-remedy = export the audio as WAV (PCM), MP3, M4A, Ogg Vorbis or FLAC, up to 10 minutes long
prompt-file-unusable = cannot use { $file } as a prompt
prompt-invalid-audio-reference = expected LANGUAGE:SHA256:BYTES, as in the audit log's undo command
prompt-invalid-language = expected a language tag such as `uk` or `pt-br`, or `default`
prompt-not-uploaded = { $entry } refers to prompt { $id }, which has not been uploaded
prompt-not-uploaded-remedy = run `quorumcall prompt upload { $id } FILE` first, or correct the id
prompt-play-plan = play prompt { $prompt } (language: { $language }) on phone { $phone } at { $site }
prompt-record-instructions = Speak after the beep, then press #. After the playback, press 1 to save or 2 to record again.
prompt-record-plan = record prompt { $prompt } (language: { $language }) from phone { $phone } at { $site }
prompt-response-invalid = contains an invalid prompt
prompt-restore-plan = restore earlier audio of prompt { $prompt }
prompt-site-ambiguous = cannot determine the site of phone { $phone }
prompt-site-ambiguous-remedy = name the phone's site with `--site`
prompt-upload-plan = upload prompt { $prompt } (language: { $language }, { $duration })

## Labels, and messages from nodes, which are looked up by their English text.

asset-backup-corrupt = an asset in the backup is corrupt
asset-budget-exhausted = the disk budget for contacts' files has no room for this file: an administrator must extend the data volume
asset-disk-low = this node is too low on disk space to store assets
prompt-audio-not-fetched = this node has not fetched the audio from its peers yet
prompt-column-audio = AUDIO
prompt-column-changed = CHANGED
prompt-column-used-by = USED BY
prompt-interval-range = the interval of a periodic announcement must be between 1s and 1h
prompt-island-read-only = prompts cannot be changed in island mode
prompt-limit-calls = prompt calls
prompt-limit-calls-at-site = prompt calls at one site
prompt-limit-count = prompts
prompt-limit-minutes = minutes of audio in all prompts
prompt-list-empty = no prompts
prompt-uploads-busy = this node is receiving too many uploads
prompt-user-emergency = the emergency message
prompt-value-name = PROMPT

## Command-line help. The English must match the command's doc comment.

help-prompt = Manage the audio that callers hear, and the emergency message
help-prompt-audio = The audio of one language, as the audit log's undo command shows it. Can be repeated
help-prompt-delete = Delete a prompt, or one of its languages
help-prompt-delete-language = Delete only this language, or with `default` only the default audio
help-prompt-download = Save a prompt's audio as a WAV file
help-prompt-download-file = WAV file to write, or `-` for standard output
help-prompt-download-language = Save the audio that callers with this language hear
help-prompt-emergency = Switch the emergency message on or off at all sites
help-prompt-emergency-off = Switch the emergency message off
help-prompt-emergency-prompt = The prompt that all callers hear first
help-prompt-id = Prompt id
help-prompt-language = Language of the audio, such as `uk` or `pt-br`. Default: the audio for all other languages
help-prompt-list = List the prompts with their languages and uses
help-prompt-play = Play a prompt on a phone
help-prompt-record = Record a prompt by phone
help-prompt-restore = Restore audio that was replaced or deleted in the last 7 days
help-prompt-site = Site of the phone. Default: the only site, or the only one with this phone on the roster
help-prompt-upload = Upload an audio file as a prompt, or replace a prompt's audio
help-prompt-upload-file = WAV, MP3, M4A, Ogg Vorbis, FLAC, .ulaw, .alaw or .sln file of up to 10 minutes and 64 MiB, or `-` for standard input
