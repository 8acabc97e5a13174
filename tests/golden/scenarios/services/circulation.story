    10.000 s  pc52 submits job 1 to server15, a fax for pc53 (a).
    10.447 s  server15 accepts job 1.
    10.447 s  server15 notifies pc53 that job 1 has been received (e).
   130.448 s  pc53 asks server15 for the image of job 1 (f).
   132.502 s  server15 sends pc53 the image of job 1 (a).
   132.949 s  Job 1 is delivered after 2 min 03 s.
   132.949 s  pc53 tells pc52 that circulated job 1 has been read or sent (R).
   132.949 s  pc53 submits job 2 to server15, a fax for fax57 (a).
   133.396 s  server15 accepts job 2.
   149.218 s  server15 starts sending job 2 to fax57 (k).
   166.362 s  Page 1 of job 2 is confirmed at server15.
   196.157 s  Page 2 of job 2 is confirmed at server15.
   196.157 s  Job 2 is delivered after 1 min 03 s.
   198.485 s  server15 tells pc53 that job 2 has been sent (m).
   198.486 s  pc53 tells pc52 that circulated job 2 has been read or sent (R).
   198.486 s  pc53 submits job 3 to server16, a fax for ws55 (a).
   198.935 s  server16 accepts job 3.
   198.935 s  server16 notifies ws55 that job 3 has been received (e).
   378.936 s  ws55 asks server16 for the image of job 3 (f).
   380.990 s  server16 sends ws55 the image of job 3 (a).
   381.438 s  Job 3 is delivered after 3 min 03 s.
   381.438 s  ws55 tells pc52 that circulated job 3 has been read or sent (R).
