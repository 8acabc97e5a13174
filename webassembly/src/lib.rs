//! The WebAssembly entry points for the page `what-if.html`. The page writes a request into the
//! buffer allocated by [`room`] and calls [`ask`], which returns a length-prefixed response. Both
//! are UTF-8 text, in the format defined by `faxsim::what_if`.

use std::cell::RefCell;

use faxsim::what_if::WhatIfSession;

thread_local! {
    static PAGE: RefCell<WhatIfSession> = RefCell::default();
    static TEXT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates a buffer for a request of `octets` bytes, and returns a pointer to it.
#[unsafe(no_mangle)]
pub extern "C" fn room(octets: usize) -> *mut u8 {
    TEXT.with_borrow_mut(|text| {
        text.clear();
        text.resize(octets, 0);
        text.as_mut_ptr()
    })
}

/// Handles the request in the buffer. Returns a pointer to the response, which is prefixed with its
/// length as a little-endian `u32`.
#[unsafe(no_mangle)]
pub extern "C" fn ask() -> *const u8 {
    let request = TEXT.take();
    let answer =
        PAGE.with_borrow_mut(|page| page.handle_request(&String::from_utf8_lossy(&request)));
    TEXT.with_borrow_mut(|text| {
        text.clear();
        text.extend((answer.len() as u32).to_le_bytes());
        text.extend(answer.bytes());
        text.as_ptr()
    })
}
