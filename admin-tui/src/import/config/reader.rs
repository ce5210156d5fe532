//! Reads files line by line: sections, settings and inclusions.

use std::collections::HashMap;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use language::tr;

use super::comments::without_comments;
use super::filter::Condition;
use super::{Config, ConfigError, Place, Section, Setting, include, refused, strip};

/// Most bytes of all files of a configuration: 20,000 phones, as administration pages write them.
const BYTES_MAX: u64 = 32 << 20;
/// Most files of a configuration.
const FILES_MAX: usize = 1_000;
/// Deepest nesting of inclusions, as in Asterisk.
const DEPTH_MAX: usize = 10;
/// Most sections and settings. A section that is made from others can double them with each line.
const SETTINGS_MAX: usize = 2_000_000;
/// Ignored lines that are named.
pub(super) const PASSED_OVER_MAX: usize = 100;
/// Bytes of the longest line that Asterisk reads.
const LINE_BYTES_MAX: usize = 8_190;

/// The reader's state within a configuration.
pub(super) struct Reader<'a> {
    folder: &'a Path,
    pub(super) config: Config,
    /// Sections by name in lower case.
    by_name: HashMap<String, Vec<usize>>,
    /// The section that was last started or continued. An included file continues it.
    current: Option<usize>,
    depth: usize,
    files: usize,
    bytes: u64,
    settings: usize,
}

impl<'a> Reader<'a> {
    pub(super) fn new(folder: &'a Path) -> Self {
        Self {
            folder,
            config: Config::default(),
            by_name: HashMap::new(),
            current: None,
            depth: 0,
            files: 0,
            bytes: 0,
            settings: 0,
        }
    }

    /// Reads the files of one `#include` at `from`. Each continues where the last one ended.
    pub(super) fn read(&mut self, paths: Vec<PathBuf>, from: &Place) -> Result<(), ConfigError> {
        self.depth += 1;
        // The first file is not an inclusion.
        if self.depth > DEPTH_MAX + 1 {
            let why = tr!("more than {max} files include each other", max = DEPTH_MAX);
            return refused(from, why);
        }
        let mut section = self.current;
        for path in paths {
            let name = path.strip_prefix(self.folder).unwrap_or(&path).display().to_string();
            let text = self.text(&path, from)?;
            if text.contains(char::REPLACEMENT_CHARACTER) {
                let note = format!("{name} is not UTF-8: letters that are � here were lost");
                self.config.passed_over.push(note);
            }
            self.lines(&name.into(), &text, &mut section)?;
        }
        self.depth -= 1;
        Ok(())
    }

    fn text(&mut self, path: &Path, from: &Place) -> Result<String, ConfigError> {
        self.files += 1;
        if self.files > FILES_MAX {
            return refused(from, tr!("there are more than {max} files", max = FILES_MAX));
        }
        let left = BYTES_MAX - self.bytes;
        let mut bytes = Vec::new();
        let read = File::open(path).and_then(|file| file.take(left + 1).read_to_end(&mut bytes));
        read.map_err(|error| ConfigError::Unreadable { path: path.into(), error })?;
        if bytes.len() as u64 > left {
            return refused(from, tr!("the files have more than {max} bytes", max = BYTES_MAX));
        }
        self.bytes += bytes.len() as u64;
        if let Ok(text) = proto::text_file::decode(bytes.clone()) {
            return Ok(text);
        }
        let text = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
        Ok(String::from_utf8_lossy(text).into_owned())
    }

    /// Reads the lines of a file. `section`: the one that gets the settings.
    fn lines(
        &mut self,
        file: &Rc<str>,
        text: &str,
        section: &mut Option<usize>,
    ) -> Result<(), ConfigError> {
        let mut comments = 0;
        for (line, number) in text.split('\n').zip(1..) {
            let place = Place { file: Rc::clone(file), line: number };
            if line.len() > LINE_BYTES_MAX {
                self.pass_over(&place, "longer than Asterisk reads");
                continue;
            }
            let line = without_comments(line, &mut comments);
            let line = strip(&line);
            if let Some(header) = line.strip_prefix('[') {
                *section = Some(self.header(header, &place)?);
                self.current = *section;
            } else if let Some(directive) = line.strip_prefix('#') {
                self.directive(directive, &place)?;
            } else if !line.is_empty() {
                self.setting(line, *section, &place)?;
            }
        }
        Ok(())
    }

    /// Starts or continues a section: `name](!,template,+)`. Returns its index.
    fn header(&mut self, header: &str, place: &Place) -> Result<usize, ConfigError> {
        let Some((name, rest)) = header.split_once(']') else {
            return refused(place, tr!("the {sign} is missing", sign = ']'));
        };
        let options = match rest.strip_prefix('(').map(|rest| rest.split_once(')')) {
            Some(Some((options, _))) => Some(options),
            Some(None) => return refused(place, tr!("the {sign} is missing", sign = ')')),
            None => None,
        };
        let (mut settings, mut is_template, mut continued) = (Vec::new(), false, None);
        let options = options.unwrap_or_default().split(',').filter(|option| !option.is_empty());
        for option in options {
            if option == "!" {
                is_template = true;
            } else if let Some(filter) = option.strip_prefix('+') {
                let found = self.find(name, Some(filter), place)?;
                if found.is_none() {
                    return refused(place, tr!("there is no section [{name}] to go on with", name));
                }
                continued = found;
            } else if let Some(base) = self.find(option, None, place)? {
                let inherited = &self.config.sections[base].settings;
                settings.extend_from_slice(inherited);
                let more = inherited.len();
                self.grow(more, place)?;
            } else {
                return refused(
                    place,
                    tr!("there is no section [{name}] to make it from", name = option),
                );
            }
        }
        self.grow(1, place)?;
        Ok(match continued {
            Some(at) => {
                let section = &mut self.config.sections[at];
                section.settings.extend(settings);
                section.is_template |= is_template;
                at
            }
            None => {
                let at = self.config.sections.len();
                self.by_name.entry(name.to_ascii_lowercase()).or_default().push(at);
                self.config.sections.push(Section { name: name.into(), is_template, settings });
                at
            }
        })
    }

    /// The first section with this name. `filter`: conditions for its settings, as in
    /// `(+type=endpoint)`. With a filter, templates only match if it asks for them.
    fn find(
        &self,
        name: &str,
        filter: Option<&str>,
        place: &Place,
    ) -> Result<Option<usize>, ConfigError> {
        let named = self.by_name.get(&name.to_ascii_lowercase()).map(Vec::as_slice);
        let mut named = named.unwrap_or_default().iter().copied();
        let Some(filter) = filter else { return Ok(named.next()) };
        let conditions = filter.split('&').filter(|condition| !condition.is_empty());
        let conditions: Option<Vec<_>> = conditions.map(Condition::read).collect();
        let Some(conditions) = conditions else {
            let why = tr!("+{filter} is not understood: write name=value", filter);
            return refused(place, why);
        };
        Ok(named.find(|at| {
            let section = &self.config.sections[*at];
            let takes_templates = conditions.iter().any(Condition::takes_templates);
            (takes_templates || !section.is_template)
                && conditions.iter().all(|condition| condition.is_met(section))
        }))
    }

    /// Carries out a line that begins with `#`.
    fn directive(&mut self, directive: &str, place: &Place) -> Result<(), ConfigError> {
        let end = directive.find(|c: char| c <= ' ').unwrap_or(directive.len());
        let (word, argument) = directive.split_at(end);
        let argument = unquoted(strip(argument));
        match &*word.to_ascii_lowercase() {
            "include" | "tryinclude" if argument.is_empty() => {
                self.pass_over(place, "it includes nothing");
            }
            word @ ("include" | "tryinclude") => {
                let Some(paths) = include::files(self.folder, argument) else {
                    let why = format!("{argument} is outside of the folder, and was not read");
                    self.pass_over(place, &why);
                    return Ok(());
                };
                if !paths.is_empty() {
                    self.read(paths, place)?;
                } else if word == "include" {
                    return refused(
                        place,
                        tr!("there is no file {file} to include", file = argument),
                    );
                }
            }
            "exec" => {
                self.pass_over(
                    place,
                    &format!("`{argument}` was not run: what it prints is missing"),
                );
            }
            _ => self.pass_over(place, &format!("#{word} is not known")),
        }
        Ok(())
    }

    /// Reads `name = value`, `name => value` or `name += more`.
    fn setting(
        &mut self,
        line: &str,
        section: Option<usize>,
        place: &Place,
    ) -> Result<(), ConfigError> {
        let Some(section) = section else {
            return refused(place, tr!("there is no [section] above it"));
        };
        // After a backslash, a name can begin with any character.
        let (line, first) = match line.strip_prefix('\\') {
            Some(line) => (line, line.chars().next().map_or(0, char::len_utf8)),
            None => (line, 0),
        };
        let Some(equals) = line[first..].find('=').map(|at| first + at) else {
            self.pass_over(place, "there is no = in it");
            return Ok(());
        };
        let (name, value) = (&line[..equals], &line[equals + 1..]);
        let settings = &mut self.config.sections[section].settings;
        let (name, value) = match name.strip_suffix('+').filter(|name| name.len() >= first) {
            Some(name) => {
                let name = strip(name);
                if let Some(last) = settings.iter_mut().rfind(|setting| setting.name == name) {
                    let value = strip(&format!("{}{value}", last.value)).to_owned();
                    *last = Rc::new(Setting { name: name.into(), value });
                    return self.grow(1, place);
                }
                (name, value)
            }
            None => (strip(name), value.strip_prefix('>').unwrap_or(value)),
        };
        if name.is_empty() {
            self.pass_over(place, "there is no name in it");
            return Ok(());
        }
        settings.push(Rc::new(Setting { name: name.into(), value: strip(value).into() }));
        self.grow(1, place)
    }

    /// Counts new settings.
    fn grow(&mut self, more: usize, place: &Place) -> Result<(), ConfigError> {
        self.settings += more;
        match self.settings > SETTINGS_MAX {
            true => refused(place, tr!("there are more than {max} settings", max = SETTINGS_MAX)),
            false => Ok(()),
        }
    }

    fn pass_over(&mut self, place: &Place, why: &str) {
        let passed_over = &mut self.config.passed_over;
        match passed_over.len() {
            PASSED_OVER_MAX => passed_over.push("more lines were passed over".into()),
            more if more > PASSED_OVER_MAX => {}
            _ => passed_over.push(format!("{place}: {why}")),
        }
    }
}

/// The text without `"…"` or `<…>` around it.
fn unquoted(text: &str) -> &str {
    let inner = |open: char, close: char| text.strip_prefix(open)?.strip_suffix(close);
    inner('"', '"').or_else(|| inner('<', '>')).unwrap_or(text)
}
