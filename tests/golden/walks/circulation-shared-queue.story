     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server15, a fax for pc53 (a).
    10.447 s  server15 passes job 1 on to queue (a).
    10.894 s  queue confirms to server15 that it has job 1 on disk (d).
    10.894 s  queue notifies pc53 that job 1 has been received (e).
    10.895 s  server15 accepts job 1.
   130.895 s  pc53 asks server15 for the image of job 1 (f).
   130.896 s  server15 forwards pc53's request for the image of job 1 to queue (g).
   131.582 s  queue sends pc53 the image of job 1 (a).
   132.029 s  Job 1 is delivered after 2 min 02 s.
   132.029 s  pc53 tells pc52 that circulated job 1 has been read or sent (R).
   132.029 s  pc53 submits job 2 to server15, a fax for fax57 (a).
   132.029 s  queue tells server15 that the client has the image of job 1 (h).
   132.476 s  server15 passes job 2 on to queue (a).
   132.923 s  queue confirms to server15 that it has job 2 on disk (d).
   132.923 s  queue gives server14 job 2 to send (a).
   132.925 s  server15 accepts job 2.
   149.192 s  server14 starts sending job 2 to fax57 (k).
   166.335 s  Page 1 of job 2 is confirmed at server14.
   196.130 s  Page 2 of job 2 is confirmed at server14.
   196.130 s  Job 2 is delivered after 1 min 04 s.
   198.458 s  server14 tells queue that job 2 has been sent (m).
   198.459 s  server14 can take a fax from queue (l).
   198.459 s  queue acknowledges server14's message about job 2 (y).
   198.459 s  queue tells pc53 that job 2 has been sent (m).
   198.460 s  pc53 tells pc52 that circulated job 2 has been read or sent (R).
   198.460 s  pc53 submits job 3 to server16, a fax for ws55 (a).
   198.910 s  server16 passes job 3 on to queue (a).
   199.359 s  queue confirms to server16 that it has job 3 on disk (d).
   199.359 s  queue notifies ws55 that job 3 has been received (e).
   199.362 s  server16 accepts job 3.
   379.362 s  ws55 asks server16 for the image of job 3 (f).
   379.363 s  server16 forwards ws55's request for the image of job 3 to queue (g).
   380.051 s  queue sends ws55 the image of job 3 (a).
   380.500 s  Job 3 is delivered after 3 min 02 s.
   380.500 s  ws55 tells pc52 that circulated job 3 has been read or sent (R).
   380.500 s  queue tells server16 that the client has the image of job 3 (h).
