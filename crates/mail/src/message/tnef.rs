//! Extracts the body and files of Outlook's `winmail.dat` (MS-OXTNEF).

use encoding_rs::UTF_16LE;

use super::charset;

const SIGNATURE: u32 = 0x223e_9f78;
const FILES_MAX: usize = 100;
const RTF_BYTES_MAX: usize = 4 << 20;

// Attribute ids.
const BODY: u16 = 0x800c;
const FILE_DATA: u16 = 0x800f;
const FILE_TITLE: u16 = 0x8010;
const FILE_START: u16 = 0x9002;
const MESSAGE_PROPERTIES: u16 = 0x9003;
const FILE_PROPERTIES: u16 = 0x9005;
const CODE_PAGE: u16 = 0x9007;

// MAPI property ids and types.
const PR_BODY: u16 = 0x1000;
const PR_RTF_COMPRESSED: u16 = 0x1009;
const PR_HTML: u16 = 0x1013;
const PR_ATTACH_DATA: u16 = 0x3701;
const PR_ATTACH_LONG_FILENAME: u16 = 0x3707;
const PR_ATTACH_MIME_TAG: u16 = 0x370e;
const FIRST_NAMED_PROPERTY: u16 = 0x8000;
const PT_OBJECT: u16 = 0x000d;
const PT_STRING8: u16 = 0x001e;
const PT_UNICODE: u16 = 0x001f;
const PT_BINARY: u16 = 0x0102;
const MULTI_VALUED: u16 = 0x1000;
const GUID_BYTES: usize = 16;

#[derive(Default)]
pub(super) struct TnefFile<'a> {
    pub name: Option<String>,
    pub media_type: Option<String>,
    pub data: &'a [u8],
}

#[derive(Default)]
pub(super) struct TnefMessage<'a> {
    pub files: Vec<TnefFile<'a>>,
    text: Option<String>,
    html: Option<Vec<u8>>,
    compressed_rtf: &'a [u8],
    charset: Option<&'static str>,
}

impl<'a> TnefMessage<'a> {
    /// Parses `bytes` up to the first defect. The caller still lists the container itself.
    pub fn parse(bytes: &'a [u8]) -> Self {
        let (mut message, mut input) = (Self::default(), TnefInput(bytes));
        if input.u32() == Some(SIGNATURE) && input.u16().is_some() {
            while message.files.len() < FILES_MAX && message.read_attribute(&mut input).is_some() {}
        }
        message.files.retain(|file| !file.data.is_empty());
        message
    }

    /// Returns the media type and content of the body.
    pub fn body(&self) -> Option<(&'static str, Vec<u8>)> {
        if let Some(html) = &self.html {
            return Some(("text/html", html.clone()));
        }
        if let Some(text) = &self.text {
            return Some(("text/plain", text.clone().into_bytes()));
        }
        // The decompressor trusts the header's size, so uncompressed text bypasses it.
        let (header, data) = self.compressed_rtf.split_at_checked(16)?;
        let rtf = match &header[8..12] {
            b"MELA" => data.to_vec(),
            _ if data.len().max(TnefInput(&header[4..]).u32()? as usize) > RTF_BYTES_MAX => {
                return None;
            }
            _ => {
                let rtf = compressed_rtf::decompress_rtf(self.compressed_rtf).ok()?;
                rtf.chars().map(|c| c as u8).collect()
            }
        };
        Some(("application/rtf", rtf))
    }

    fn read_attribute(&mut self, input: &mut TnefInput<'a>) -> Option<()> {
        let (_level, id, _type, length) =
            (input.take(1)?, input.u16()?, input.u16()?, input.u32()?);
        let (data, _checksum) = (input.take(length as usize)?, input.u16()?);
        match id {
            CODE_PAGE => {
                self.charset = codepage::to_encoding(TnefInput(data).u16()?).map(|it| it.name());
            }
            BODY => self.text = self.string(PT_STRING8, data),
            FILE_START => self.files.push(TnefFile::default()),
            FILE_DATA => self.files.last_mut()?.data = data,
            FILE_TITLE if self.files.last()?.name.is_none() => {
                self.files.last_mut()?.name = self.string(PT_STRING8, data);
            }
            MESSAGE_PROPERTIES | FILE_PROPERTIES => {
                let mut properties = TnefInput(data.get(4..)?);
                while self.read_property(&mut properties).is_some() {}
            }
            _ => {}
        }
        Some(())
    }

    fn read_property(&mut self, input: &mut TnefInput<'a>) -> Option<()> {
        let (kind, id) = (input.u16()?, input.u16()?);
        if id >= FIRST_NAMED_PROPERTY {
            input.take(GUID_BYTES)?;
            let has_numeric_name = input.u32()? == 0;
            input.value(has_numeric_name.then_some(4))?;
        }
        let size = match kind & !MULTI_VALUED {
            PT_OBJECT | PT_STRING8 | PT_UNICODE | PT_BINARY => None,
            // Numbers, booleans and times, padded to four bytes.
            0x01..=0x04 | 0x0a | 0x0b => Some(4),
            0x05..=0x07 | 0x14 | 0x40 => Some(8),
            0x48 => Some(GUID_BYTES),
            _ => return None,
        };
        let count = if size.is_none() || kind & MULTI_VALUED != 0 { input.u32()? } else { 1 };
        let mut value: &[u8] = &[];
        for _ in 0..count {
            value = input.value(size)?;
        }
        match id {
            PR_BODY => self.text = self.string(kind, value),
            PR_HTML if kind == PT_BINARY => self.html = Some(value.to_vec()),
            PR_HTML => self.html = self.string(kind, value).map(String::into_bytes),
            PR_RTF_COMPRESSED => self.compressed_rtf = value,
            PR_ATTACH_DATA => {
                let start = if kind == PT_OBJECT { GUID_BYTES } else { 0 };
                self.files.last_mut()?.data = value.get(start..)?;
            }
            PR_ATTACH_LONG_FILENAME => {
                let (name, file) = (self.string(kind, value), self.files.last_mut()?);
                file.name = name.or(file.name.take());
            }
            PR_ATTACH_MIME_TAG => self.files.last_mut()?.media_type = self.string(kind, value),
            _ => {}
        }
        Some(())
    }

    /// Decodes a null-terminated string, unless it is empty.
    fn string(&self, kind: u16, bytes: &[u8]) -> Option<String> {
        let text = match kind {
            PT_UNICODE => UTF_16LE.decode(bytes).0.into_owned(),
            _ => charset::decode(bytes, self.charset),
        };
        text.split('\0').next().filter(|text| !text.is_empty()).map(str::to_owned)
    }
}

/// Unread bytes. Each method returns `None` at their end.
struct TnefInput<'a>(&'a [u8]);

impl<'a> TnefInput<'a> {
    fn take(&mut self, length: usize) -> Option<&'a [u8]> {
        self.0.split_off(..length)
    }

    fn u16(&mut self) -> Option<u16> {
        Some(u16::from_le_bytes(self.take(2)?.try_into().ok()?))
    }

    fn u32(&mut self) -> Option<u32> {
        Some(u32::from_le_bytes(self.take(4)?.try_into().ok()?))
    }

    /// Reads a padded value of `size` bytes, or else a value with a length prefix.
    fn value(&mut self, size: Option<usize>) -> Option<&'a [u8]> {
        let length = size.or_else(|| Some(self.u32()? as usize))?;
        self.take(length.checked_next_multiple_of(4)?)?.get(..length)
    }
}
