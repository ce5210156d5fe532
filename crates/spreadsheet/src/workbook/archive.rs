//! Streams the XML parts of a ZIP archive, with limits against decompression bombs.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::error::Error as _;
use std::io::{BufReader, Cursor, Read};

use quick_xml::escape::{resolve_xml_entity, unescape};
use quick_xml::events::Event;
use quick_xml::events::attributes::Attributes;
use zip::ZipArchive;

use super::{check_limit, unreadable};

/// The maximum unpacked size of all entries.
const UNPACKED_BYTES_MAX: usize = 640 << 20;
const ENTRIES_MAX: usize = 50_000;
/// The maximum size of a tag, and of a cell's text.
pub(super) const TOKEN_BYTES_MAX: usize = 2 << 20;
const DEPTH_MAX: usize = 64;
/// The most elements of a part, and of all worksheets: a million rows of 15 cells.
pub(super) const ELEMENTS_MAX: usize = 32 << 20;
const CHUNK_BYTES: usize = 64 << 10;

/// An XML event. Names have no namespace prefix, and an empty element has a start and an end.
#[derive(Clone, Copy)]
pub(super) enum Xml<'a> {
    Start(&'a str, Tag<'a>),
    End(&'a str),
    Text(&'a str),
}

/// The unparsed attributes of a start tag.
#[derive(Clone, Copy)]
pub(super) struct Tag<'a>(pub &'a str);

impl<'a> Tag<'a> {
    /// Iterates over the local names and the escaped values.
    pub fn attributes(self) -> impl Iterator<Item = (&'a str, Cow<'a, str>)> {
        let mut attributes = Attributes::new(self.0, 0);
        attributes.with_checks(false);
        attributes.map_while(Result::ok).map(|it| (local_name(it.key.into_inner()), it.value))
    }

    /// Returns the unescaped value of an attribute, which is empty if the attribute is missing.
    pub fn text(self, name: &str) -> Cow<'a, str> {
        match self.attributes().find(|(key, _)| *key == name).unwrap_or_default().1 {
            Cow::Borrowed(value) => unescape(value).unwrap_or(value.into()),
            owned => owned,
        }
    }

    pub fn number(self, name: &str) -> Option<u32> {
        self.text(name).parse().ok()
    }

    pub fn is_set(self, name: &str) -> bool {
        matches!(&*self.text(name), "1" | "true")
    }
}

fn local_name(name: &str) -> &str {
    name.bytes().position(|byte| byte == b':').map_or(name, |colon| &name[colon + 1..])
}

/// Reports the source of a parser error, because the error itself names only a category.
fn invalid_xml(error: quick_xml::Error) -> String {
    unreadable(error.source().unwrap_or(&error))
}

/// A ZIP archive whose entries are found regardless of letter case and path separator.
pub(super) struct Archive<'a> {
    zip: ZipArchive<Cursor<&'a [u8]>>,
    entries: BTreeMap<String, usize>,
}

pub(super) fn entry_key(path: &str) -> String {
    path.replace('\\', "/").trim_start_matches('/').to_ascii_lowercase()
}

impl<'a> Archive<'a> {
    pub fn open(bytes: &'a [u8]) -> Result<Self, String> {
        // The central directory is counted first, because `zip` loads all of it.
        check_limit(memchr::memmem::find_iter(bytes, b"PK\x01\x02").count(), ENTRIES_MAX)?;
        let mut zip = ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
        let (mut entries, mut unpacked) = (BTreeMap::new(), 0_usize);
        for at in 0..zip.len() {
            let entry = zip.by_index_raw(at).map_err(unreadable)?;
            unpacked = unpacked.saturating_add(entry.size() as usize);
            entries.insert(entry_key(&String::from_utf8_lossy(entry.name_raw())), at);
        }
        check_limit(unpacked, UNPACKED_BYTES_MAX).map(|()| Self { zip, entries })
    }

    pub fn has(&self, path: &str) -> bool {
        self.entries.contains_key(&entry_key(path))
    }

    /// Calls `read` with an entry's contents. Fails if the entry exceeds its declared size.
    fn unpack(
        &self,
        path: &str,
        read: impl FnOnce(&mut dyn Read) -> Result<(), String>,
    ) -> Result<(), String> {
        let at = *self.entries.get(&entry_key(path)).ok_or_else(|| unreadable(path))?;
        let mut zip = self.zip.clone();
        let entry = zip.by_index(at).map_err(unreadable)?;
        let declared = entry.size();
        let mut entry = entry.take(declared + 1);
        let result = read(&mut entry);
        check_limit((declared + 1 - entry.limit()) as usize, declared as usize).and(result)
    }

    /// Passes a part to `on_chunk` in pieces that split no tag. This is much faster than parsing.
    pub fn scan(
        &self,
        path: &str,
        mut on_chunk: impl FnMut(&[u8]) -> Result<(), String>,
    ) -> Result<(), String> {
        self.unpack(path, |entry| {
            let mut buffer = Vec::new();
            while Read::take(&mut *entry, CHUNK_BYTES as u64)
                .read_to_end(&mut buffer)
                .map_err(unreadable)?
                > 0
            {
                let end = memchr::memrchr(b'<', &buffer).unwrap_or(0);
                on_chunk(&buffer[..end])?;
                buffer.drain(..end);
                check_limit(buffer.len(), TOKEN_BYTES_MAX)?;
            }
            on_chunk(&buffer)
        })
    }

    /// Passes the events of a part to `on_event`, until that returns `false`.
    pub fn parse(
        &self,
        path: &str,
        on_event: &mut dyn FnMut(Xml<'_>) -> Result<bool, String>,
    ) -> Result<(), String> {
        self.unpack(path, |entry| {
            let mut reader = quick_xml::Reader::from_reader(
                BufReader::with_capacity(CHUNK_BYTES, entry).take(0),
            );
            let (mut buffer, mut depth, mut elements) = (Vec::new(), 0_usize, 0);
            loop {
                buffer.clear();
                reader.get_mut().set_limit(TOKEN_BYTES_MAX as u64 + 1);
                let event = reader.read_event_into(&mut buffer);
                check_limit(
                    TOKEN_BYTES_MAX + 1 - reader.get_ref().limit() as usize,
                    TOKEN_BYTES_MAX,
                )?;
                let event = event.map_err(invalid_xml)?;
                elements += usize::from(!matches!(event, Event::End(_) | Event::Text(_)));
                check_limit(elements, ELEMENTS_MAX)?;
                let goes_on = match &event {
                    Event::Start(tag) | Event::Empty(tag) => {
                        let (name, is_open) =
                            (local_name(tag.name().into_inner()), matches!(event, Event::Start(_)));
                        depth += usize::from(is_open);
                        check_limit(depth, DEPTH_MAX)?;
                        on_event(Xml::Start(name, Tag(tag.attributes_raw())))?
                            && (is_open || on_event(Xml::End(name))?)
                    }
                    Event::End(tag) => {
                        depth = depth.saturating_sub(1);
                        on_event(Xml::End(local_name(tag.name().into_inner())))?
                    }
                    Event::Text(text) => on_event(Xml::Text(&text.xml10_content()))?,
                    Event::CData(text) => on_event(Xml::Text(&text.xml10_content()))?,
                    Event::GeneralRef(name) => {
                        match name.resolve_char_ref().map_err(invalid_xml)? {
                            Some(c) => on_event(Xml::Text(c.encode_utf8(&mut [0; 4])))?,
                            None => on_event(Xml::Text(
                                resolve_xml_entity(name).ok_or_else(|| unreadable(path))?,
                            ))?,
                        }
                    }
                    Event::Eof if depth > 0 => return Err(unreadable(path)),
                    Event::Eof => false,
                    _ => true,
                };
                if !goes_on {
                    return Ok(());
                }
            }
        })
    }
}
