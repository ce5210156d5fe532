//! Quality management: recordings, transcripts, score cards and reviews.

mod api_recordings;
mod api_reviews;
mod fixture;
mod web;
