package bindery.http;

/** Represents the response to a request: complete, computed later, or streamed. */
public sealed interface Page permits PageResponse, DeferredPage, StreamedPage {}
