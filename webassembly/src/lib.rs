//! The WebAssembly entry points for `what-if.html`, a page that reruns a scenario in the browser.
//! The page calls [`room`] to allocate a buffer, writes a request into it, and calls [`ask`], which
//! returns a length-prefixed response. Request and response are UTF-8 text, in the format defined
//! by `faxsim::internals::what_if`.

use std::cell::RefCell;

use faxsim::internals::what_if::WhatIfSession;

thread_local! {
    /// The page's session, which persists between requests.
    static PAGE: RefCell<WhatIfSession> = RefCell::default();
    /// The buffer shared with the page. It holds the request, and then the response.
    static TEXT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates a buffer for a request of `bytes` bytes, and returns a pointer to it.
#[unsafe(no_mangle)]
pub extern "C" fn room(bytes: usize) -> *mut u8 {
    TEXT.with_borrow_mut(|buffer| {
        buffer.clear();
        buffer.resize(bytes, 0);
        buffer.as_mut_ptr()
    })
}

/// Handles the request in the buffer. Returns a pointer to the response, which is prefixed with its
/// length as a little-endian `u32`.
#[unsafe(no_mangle)]
pub extern "C" fn ask() -> *const u8 {
    let request = TEXT.take();
    let response =
        PAGE.with_borrow_mut(|session| session.handle_request(&String::from_utf8_lossy(&request)));
    TEXT.with_borrow_mut(|buffer| {
        buffer.clear();
        buffer.extend((response.len() as u32).to_le_bytes());
        buffer.extend(response.bytes());
        buffer.as_ptr()
    })
}
