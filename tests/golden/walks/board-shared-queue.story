     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for pc53 (a).
    10.223 s  pc52 submits job 2 to server14, a fax for ws54: only the header, as the pages are already there (a).
    10.223 s  pc52 submits job 3 to server14, a fax for ws55: only the header, as the pages are already there (a).
    10.224 s  server14 passes job 1 on to queue (a).
    10.447 s  server14 passes job 2 on to queue: only the header, as the pages are already there (a).
    10.447 s  server14 passes job 3 on to queue: only the header, as the pages are already there (a).
    10.448 s  queue confirms to server14 that it has job 1 on disk (d).
    10.448 s  queue notifies pc53 that job 1 has been received (e).
    10.448 s  queue confirms to server14 that it has job 2 on disk (d).
    10.448 s  queue notifies ws54 that job 2 has been received (e).
    10.448 s  queue confirms to server14 that it has job 3 on disk (d).
    10.448 s  queue notifies ws55 that job 3 has been received (e).
    10.449 s  server14 accepts job 1.
    10.449 s  server14 accepts job 2.
    10.449 s  server14 accepts job 3.
   130.449 s  pc53 asks server14 for the image of job 1 (f).
   130.450 s  server14 forwards pc53's request for the image of job 1 to queue (g).
   130.793 s  queue sends pc53 the image of job 1 (a).
   131.017 s  Job 1 is delivered after 2 min 01 s.
   131.017 s  queue tells server14 that the client has the image of job 1 (h).
   250.449 s  ws54 asks server15 for the image of job 2 (f).
   250.450 s  server15 forwards ws54's request for the image of job 2 to queue (g).
   250.793 s  queue sends ws54 the image of job 2 (a).
   251.018 s  Job 2 is delivered after 4 min 01 s.
   251.018 s  queue tells server15 that the client has the image of job 2 (h).
   610.000 s  queue deletes job 3: it has expired.
   610.000 s  Job 3 fails after 10 min 00 s.
