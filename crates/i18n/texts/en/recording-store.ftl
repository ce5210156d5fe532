## Errors of the recording store, which are looked up by their English text.

recording-store-island = recordings are unavailable in island mode
recording-store-no-transcript = this part of the recording has no transcript
recording-store-not-found = the recording does not exist, or you may not listen to it
recording-store-not-open = the recordings directory is not open
recording-store-search-cursor = the cursor is not from a transcript search
recording-store-search-limit = a page may have at most 200 transcripts
recording-store-search-words = search for 1 to 8 words, in at most 200 bytes
recording-store-invalid-ids = give 1 to 250 ids from `recording check`
recording-store-not-listed = only parts that `recording check` lists can be erased
